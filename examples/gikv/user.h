// User: puts, gets and deletes. Each is done once, however often its messages are lost.
#ifndef GIKV_USER_H_
#define GIKV_USER_H_

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bramah/client.h"
#include "process.h"

namespace gikv {

class User : public Process {
 public:
  using Process::Process;

  // What came of it. kDeadlineExceeded: nobody answered; a change may still happen.
  using Told = std::function<void(const absl::StatusOr<Record>&)>;
  // The record has no version if nobody ever wrote the key.
  void Get(const std::string& key, absl::Duration patience, const Told& told);
  // `value`: null deletes. `begins`, if there is one, hears the version that the record will have, before anybody can read it.
  void Put(const std::string& key, const std::optional<std::string>& value, absl::Duration patience, const Told& told,
           const std::function<void(const Version&)>& begins = nullptr);

  // Masters and slaves: any of them knows the way.
  const std::vector<std::string>& guides() const { return guides_; }

 protected:
  void Named() override;
  void Asked(const Message&) override {}

 private:
  void AskAnybody(Message::Kind kind, const Record& record, absl::Duration until, const Told& told);

  std::vector<std::string> guides_;
  std::optional<bramah::Subscription> subscription_;
};

}  // namespace gikv

#endif  // GIKV_USER_H_
