// The functions of bramah/c.h for sessions, keepers and what they follow.
#include "bramah/internal/c/arguments.h"
#include "bramah/internal/c/objects.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/open_handle.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/recipes/keeper.h"
#include "bramah/recipes.h"

namespace bramah::c {
namespace {

// Returns whether no value follows `value` in a subscription of `Source`, which is Session or SessionKeeper. A session's
// subscription ends with the session, or with any error but kNotFound. A keeper retries after each error that is not final.
template <class Source, class T>
bool IsLastValue(const T& value) {
  constexpr bool kIsKeeper = std::is_same_v<Source, SessionKeeper>;
  if constexpr (std::is_same_v<T, SessionStatus>) {
    return !kIsKeeper && value.state == SessionState::kEnded;
  } else if constexpr (kIsKeeper) {
    return IsFinal(value.status());
  } else {
    return !value.ok() && !absl::IsNotFound(value.status());
  }
}

// DescriberFor returns the function that turns a value of a subscription into an Outcome. Only that of a session ends with it.
auto DescriberFor(const SessionKeeper& /*keeper*/) { return kDefaultDescribe; }
auto DescriberFor(const Session& session) {
  return [weak = std::weak_ptr(Internal::LinkOf(session))]<class T>(const T& value) {
    if constexpr (!std::is_same_v<T, SessionStatus>) {
      const std::shared_ptr<SessionLink> link = weak.lock();
      if (!value.ok() && link != nullptr) return OutcomeOf(NameSessionEnd(*link, value.status()));
    }
    return OutcomeOf(value);
  };
}

// Returns an outcome that owns the member. A session that joins again gets its former file, which suits a retry after an unknown
// outcome. But of two members with one file, either would remove the file of both.
Outcome OutcomeOfJoin(Handle file) {
  const OpenHandle& open = *Internal::OpenOf(file);
  const bool is_new = open.link->AddMember(open.instance);
  if (is_new) return {.object = std::make_shared<bramah_member>(std::move(file))};
  return OutcomeOf(StatusWith(absl::StatusCode::kAlreadyExists, "exists", "this session has joined as " + open.name + " already",
                              "close that member first"));
}

// Returns a call that has succeeded, and owns a new watch.
bramah_call* EndedWithWatch(std::shared_ptr<LatestValue> latest, Subscription subscription) {
  return Ended(Outcome{.object = std::make_shared<bramah_watch>(std::move(latest), std::move(subscription))});
}

// Follows a bramah_subject in a Session or a SessionKeeper. Returns a call that owns the watch, whose values go to `latest`.
template <class Source>
bramah_call* FollowIn(Source& source, int subject, const char* path, const std::shared_ptr<LatestValue>& latest) {
  const auto tell = [latest, describe = DescriberFor(source)](const auto& value) {
    latest->Set(describe(value), IsLastValue<Source>(value));
  };
  if (subject == BRAMAH_FOLLOW_STATE) return EndedWithWatch(latest, source.FollowState(tell));
  if (const absl::Status status = CheckRequired({{"path", path}}); !status.ok()) return Ended(status);
  switch (subject) {
    case BRAMAH_FOLLOW_FILE: return EndedWithWatch(latest, source.Follow(path, tell));
    case BRAMAH_FOLLOW_DIRECTORY: return EndedWithWatch(latest, source.FollowDirectory(path, tell));
    case BRAMAH_FOLLOW_CHANGES:
      return EndedWithWatch(latest, source.FollowChanges(path, [latest, tell](const absl::StatusOr<DirectoryChanges>& changes) {
        changes.ok() ? latest->Add(*changes) : tell(changes);
      }));
    case BRAMAH_FOLLOW_LEADER: return EndedWithWatch(latest, source.FollowLeader(path, tell));
    default: return Ended(BadOption("the subject of the watch is unknown", "pass a value of enum bramah_subject"));
  }
}

}  // namespace

extern "C" {

bramah_call* bramah_open(const bramah_options* options) {
  return Operate({}, [&] {
    const absl::StatusOr<Options> wanted = OptionsFrom(options);
    if (!wanted.ok()) return Ended(wanted.status());
    return Start(Session::OpenAsync(*wanted), [](Session opened) {
      auto session = std::make_shared<Session>(std::move(opened));
      return Outcome{.object = std::make_shared<bramah_session>(std::move(session), /*of_keeper=*/false)};
    });
  });
}

bramah_call* bramah_close(bramah_session* session) {
  return Operate({{"session", session}}, [&] {
    if (session->kept) return Ended(absl::OkStatus());
    return Start(session->session->CloseAsync(), kDefaultDescribe);
  });
}

bramah_call* bramah_abandon(bramah_session* session) {
  return Operate({{"session", session}}, [&] {
    session->session->Abandon();
    return Ended(absl::OkStatus());
  });
}

bramah_call* bramah_status(bramah_session* session) {
  return Operate({{"session", session}}, [&] {
    const Session& open = *session->session;
    Outcome outcome = OutcomeOf(open.status());
    Row& row = outcome.rows[0];
    row.emplace_back(BRAMAH_FIELD_SESSION, open.id());
    row.emplace_back(BRAMAH_FIELD_TOKEN, open.token());
    row.emplace_back(BRAMAH_FIELD_CELL_ID, open.cell_id());
    return Ended(std::move(outcome));
  });
}

bramah_call* bramah_follow(bramah_session* session, int subject, const char* path) {
  return Operate({{"session", session}},
                 [&] { return FollowIn(*session->session, subject, path, std::make_shared<LatestValue>()); });
}

bramah_call* bramah_watch_next(bramah_watch* watch, uint64_t after) {
  return Operate({{"watch", watch}}, [&] { return watch->latest->Next(after); });
}

void bramah_watch_stop(bramah_watch* watch) {
  if (watch != nullptr && !watch->inherited()) watch->Stop();
}

bramah_call* bramah_join(bramah_session* session, const char* directory, const char* name, const void* contents, size_t length) {
  return Operate({{"session", session}, {"directory", directory}, {"name", name}, {"contents", contents, length}}, [&] {
    const bool changes = session->can_send();
    return Start(JoinAsync(*session->session, directory, name, BytesOf(contents, length)), OutcomeOfJoin, changes);
  });
}

bramah_call* bramah_member_leave(bramah_member* member) {
  return Operate({{"member", member}}, [&] {
    member->Unregister();
    // The callback keeps a copy of the handle, which may outlive the member, because closing it would abort the removal.
    const Pending<void>::Promise promise;
    member->file.RemoveAsync().Then([promise, file = member->file](const absl::Status& removed) { promise.Set(removed); });
    return Start(Pending<void>(promise), kDefaultDescribe);
  });
}

bramah_call* bramah_keeper_start(const bramah_options* options) {
  return Operate({}, [&] {
    const absl::StatusOr<Options> wanted = OptionsFrom(options);
    if (!wanted.ok()) return Ended(wanted.status());
    absl::StatusOr<SessionKeeper> keeper = SessionKeeper::Start(*wanted);
    if (!keeper.ok()) return Ended(keeper.status());
    return Ended(Outcome{.object = std::make_shared<bramah_keeper>(*std::move(keeper))});
  });
}

bramah_call* bramah_keeper_session(bramah_keeper* keeper) {
  return Operate({{"keeper", keeper}}, [&] {
    return Start(keeper->keeper->GetSessionAsync(), [](std::shared_ptr<Session> session) {
      return Outcome{.object = std::make_shared<bramah_session>(std::move(session), /*of_keeper=*/true)};
    });
  });
}

bramah_call* bramah_keeper_follow(bramah_keeper* keeper, int subject, const char* path) {
  return Operate({{"keeper", keeper}}, [&] {
    const auto latest = std::make_shared<LatestValue>();
    keeper->Adopt(latest);
    return FollowIn(*keeper->keeper, subject, path, latest);
  });
}

bramah_call* bramah_keeper_join(bramah_keeper* keeper, const char* directory, const char* name, const void* contents,
                                size_t length) {
  return Operate({{"keeper", keeper}, {"directory", directory}, {"name", name}, {"contents", contents, length}}, [&] {
    const auto latest = std::make_shared<LatestValue>();
    keeper->Adopt(latest);
    const auto tell = [latest](const absl::Status& status) { latest->Set(OutcomeOf(status), IsFinal(status)); };
    return EndedWithWatch(latest, keeper->keeper->Join(directory, name, BytesOf(contents, length), tell));
  });
}

bramah_call* bramah_keeper_stop(bramah_keeper* keeper) {
  return Operate({{"keeper", keeper}}, [&] {
    keeper->StopWatches();
    return Start(Internal::KeeperOf(*keeper->keeper)->Stop(), kDefaultDescribe);
  });
}

}  // extern "C"
}  // namespace bramah::c
