// What is not in order with the certificates of a cell, judged by what its replicas say, and which step comes next on the way
// from plaintext to TLS or from one CA to another. Pure.
#ifndef BRAMAH_CLI_CERT_CERTIFICATE_CHECK_H_
#define BRAMAH_CLI_CERT_CERTIFICATE_CHECK_H_

#include <chrono>
#include <string>
#include <vector>

#include "cli/client/cell_survey.h"
#include "core/base/problem.h"
#include "net_real/query/status.h"
#include "net_real/tls/tls_directory.h"

namespace bramah::cli {

struct CertificateFault {
  std::string code;  // a lower-case word that scripts may compare
  Problem problem;
  bool blocks = true;  // the next step is not safe before this is mended
};

struct CertificateVerdict {
  std::vector<CertificateFault> faults;
  std::string next;  // what can be done now; empty: first something has to be mended

  bool blocked() const { return next.empty(); }
};

// `user`: whose certificate was shown to the replicas; null: they were asked in plaintext. REQUIRES: one replica has answered.
CertificateVerdict JudgeCertificates(const std::vector<net_real::ReplicaStatus>& replicas, const net_real::TlsSetup* user,
                                     std::chrono::system_clock::time_point now);

// The same of a whole cell. The survey's problems and warnings are added as faults that block nothing.
CertificateVerdict JudgeCertificates(const CellSurvey& survey, const net_real::TlsSetup* user,
                                     std::chrono::system_clock::time_point now);

// How a CA is called: "bramah://demo (3f2a91bc)", by the first digits of its sha256.
std::string NameOfAuthority(const v1::TrustedAuthority& authority);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CERT_CERTIFICATE_CHECK_H_
