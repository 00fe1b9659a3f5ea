// Links: the connections of one node, by the ids that its core knows them by. Sends peers away that do not behave, and tells them
// why.
#ifndef BRAMAH_NET_REAL_TRANSPORT_LINKS_H_
#define BRAMAH_NET_REAL_TRANSPORT_LINKS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/api/step.h"
#include "core/base/ids.h"
#include "net_real/base/clock.h"
#include "net_real/base/limits.h"
#include "net_real/transport/connection.h"

namespace bramah::net_real {

// Hears of links; never from within a call to Links, but for OnLeft.
class LinksOwner {
 public:
  // Who connected to this node said who it is. A reason sends it away, and nothing more is heard of it; else OnLeft follows when
  // it is gone, whoever ends it.
  virtual std::optional<v1::Farewell> OnGuest(ConnId conn, const v1::Hello& hello) = 0;
  virtual void OnLeft(ConnId conn) = 0;
  // The link is usable. Of those that are not, OnDown tells if this node had dialled.
  virtual void OnUp(ConnId conn, const v1::Hello& hello) = 0;
  // Bytes have come; messages follow if they complete any.
  virtual void OnRead() {}
  virtual void OnMessage(ConnId conn, const Message& message) = 0;
  virtual void OnDown(ConnId conn, CloseReason why) = 0;

 protected:
  ~LinksOwner() = default;
};

// How many links ended because
struct LinkCounters {
  uint64_t malformed = 0;   // what the peer sent were no frames
  uint64_t overflowed = 0;  // it did not read
  uint64_t silent = 0;      // a client said nothing
  uint64_t unfinished = 0;  // a frame did not end
};

class Links final : private ConnectionOwner {
 public:
  // `owner` outlives this object.
  Links(asio::io_context& io, const Limits& limits, LinksOwner* owner);
  Links(const Links&) = delete;
  ~Links() { CloseAll(); }

  // Before anything else.
  void SetCutOff(CutOff cut_off) { share_->cut_off = std::move(cut_off); }

  void Dial(ConnId conn, std::string_view endpoint, const v1::Hello& hello);
  // Takes over an accepted connection. `place` is given back when its socket is closed.
  void Accept(asio::ip::tcp::socket socket, const v1::Hello& hello, std::shared_ptr<void> place, Security security = {});

  // Before anything is dialled.
  void Encrypt(Encryption encryption) { share_->encryption = std::move(encryption); }
  // Who is at the other end, as his certificate says; null: nothing proves it.
  const TlsIdentity* PeerOf(ConnId conn) const;
  // Ends every link that `judge` has something against, and says what to those who connected to this node: whom it has dialled it
  // dials again. `peer` is who proves to be at the other end; null: nothing is encrypted.
  using Judge = std::function<std::string(const TlsIdentity* peer, bool dialled)>;
  void DismissIf(const Judge& judge);

  // Appends a frame to what is sent to a peer; FlushAll starts sending.
  void Queue(ConnId conn, std::string_view frame);
  void FlushAll();

  // What is queued still goes out. The owner hears no OnDown.
  void Close(ConnId conn);
  // Sends the peer away and says why; the owner hears that it is gone.
  void Dismiss(ConnId conn, const std::string& reason);
  void CloseAll();

  bool contains(ConnId conn) const { return links_.contains(conn); }
  // The bytes that are queued for a peer. REQUIRES: contains(conn).
  size_t unread(ConnId conn) const { return links_.at(conn).connection->unread(); }
  size_t size() const { return links_.size(); }
  const LinkCounters& counters() const { return counters_; }
  // Whether the message that the owner is being told is followed by another one that was read together with it.
  bool followed() const { return share_->followed; }
  // While the owner hears OnDown: what one side has against the other; null: unknown.
  const v1::Farewell* refusal() const { return share_->refusal; }

 private:
  struct Link {
    std::shared_ptr<Connection> connection;
    bool dialled = false;
    bool up = false;
    bool client = false;  // by its Hello
    bool dirty = false;   // has frames that are not flushed
  };
  using Map = std::map<ConnId, Link>;

  void OnUp(ConnId conn, const v1::Hello& hello) override;
  void OnRead() override { owner_->OnRead(); }
  void OnMessage(ConnId conn, const Message& message) override { owner_->OnMessage(conn, message); }
  void OnDown(ConnId conn, CloseReason why) override;

  std::shared_ptr<Connection> Make(ConnId conn) {
    return std::make_shared<Connection>(io_, conn, static_cast<ConnectionOwner*>(this), share_);
  }
  // Takes the link out, before anybody hears of it.
  std::shared_ptr<Connection> Remove(Map::iterator link);
  void Dismiss(ConnId conn, v1::Code code, const std::string& reason);
  // Looks after those who connected to this node, now and from time to time.
  void LookAround();
  void DismissLargest();

  asio::io_context& io_;
  LinksOwner* owner_;
  const std::shared_ptr<ConnectionShare> share_ = std::make_shared<ConnectionShare>();
  Map links_;
  std::vector<ConnId> dirty_;
  uint64_t next_accepted_ = 2;  // even
  BootTimer look_timer_;
  bool looks_ = false;
  bool too_much_unread_ = false;  // DismissLargest is on its way
  LinkCounters counters_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // expires with this object, which a handler may outlive
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TRANSPORT_LINKS_H_
