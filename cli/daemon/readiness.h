// Tells the service manager, if one has started this process and asks for it, that the process is at its work.
#ifndef BRAMAH_CLI_DAEMON_READINESS_H_
#define BRAMAH_CLI_DAEMON_READINESS_H_

namespace bramah::cli {

void TellReady();

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DAEMON_READINESS_H_
