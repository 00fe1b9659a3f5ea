// BackupClient: downloads the state of one member, as `bramah snapshot save` does, beside the session of its process.
#ifndef BRAMAH_SIM_RUN_BACKUP_CLIENT_H_
#define BRAMAH_SIM_RUN_BACKUP_CLIENT_H_

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "core/admin/download.h"
#include "core/api/effects.h"
#include "sim/app/application.h"

namespace bramah::sim {

class BackupClient {
 public:
  // Receives the bytes of a backup file with OK, or nothing with PERMISSION_DENIED. Other failures are not reported.
  using Done = std::function<void(Time began, v1::Code code, const std::string& file)>;

  BackupClient(std::string principal, Done done) : principal_(std::move(principal)), done_(std::move(done)) {}

  // Abandons a download that is in progress.
  void Begin(const Application::Order& order, Effects& out);
  // False if the input is not for the download.
  bool Step(Time now, const Input& input, Effects& out);

 private:
  void OnMessage(Time now, const Message& message, Effects& out);
  void Request(Time now, Effects& out);
  void End(Effects& out);

  std::string principal_;
  Done done_;
  std::optional<admin::Download> download_;  // none: idle
  v1::Configuration members_;
  ConnId conn_;
  ReplicaId source_;
  Time began_ = 0;
  uint32_t retries_ = 0;
  std::string file_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_BACKUP_CLIENT_H_
