// The period in which a certificate is valid, and when its expiry is announced.
#ifndef BRAMAH_NET_REAL_TLS_VALIDITY_H_
#define BRAMAH_NET_REAL_TLS_VALIDITY_H_

#include <chrono>
#include <string>

namespace bramah::net_real {

// So long before its expiry, a certificate is due for renewal.
inline constexpr std::chrono::days kRenewalNotice(14);

struct Validity {
  // Returns when a warning begins that is meant to come `notice` before the expiry. For a certificate that is valid for less than
  // 90 days the notice shrinks in proportion, so that a new one causes no warning.
  std::chrono::system_clock::time_point NoticeAt(std::chrono::days notice) const;
  // Returns the words of that warning: "expires in less than 14 days", or hours if fewer than two days are left.
  std::string NoticeText(std::chrono::days notice) const;

  std::chrono::system_clock::time_point begin;  // The start of 1970 if it is not known.
  std::chrono::system_clock::time_point end;    // The last second.
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_VALIDITY_H_
