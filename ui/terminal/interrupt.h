// SIGINT and SIGTERM for a program without an event loop, which looks now and then whether one came.
#ifndef BRAMAH_UI_TERMINAL_INTERRUPT_H_
#define BRAMAH_UI_TERMINAL_INTERRUPT_H_

#include <csignal>

#include "core/base/time.h"

namespace bramah::inline ui {

// Whether whoever started this program wants it to ignore the signal: nohup does with SIGHUP, and a shell with SIGINT for what a
// script starts in the background.
bool IsIgnored(int number);

// The kernel drops the signals for which process 1 of a container has no handler. In that process, SIGHUP, SIGINT, SIGQUIT and
// SIGTERM end it from now on, with 128 plus their number, unless they are ignored or something else catches them.
void EndOnSignalsIfFirstProcess();

// From now on SIGINT and SIGTERM, if they are not ignored, are noted instead of ending this process. What it forks later takes no
// notice of them.
void CatchInterrupts();

// The signal that asked to end; 0: none yet.
const volatile std::sig_atomic_t& Interrupted();

// Whether a further signal, so long after the first, ends the process at once. `timeout` signals its command and then the group
// of both, so the same wish arrives twice in a moment; a second Ctrl-C comes from somebody who has waited.
bool EndsAtOnce(int number, Duration since_first);

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_TERMINAL_INTERRUPT_H_
