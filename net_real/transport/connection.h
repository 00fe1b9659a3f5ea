// One connection that carries frames, encrypted or not. Both sides say Hello first; after that whole messages come out and go in.
#ifndef BRAMAH_NET_REAL_TRANSPORT_CONNECTION_H_
#define BRAMAH_NET_REAL_TRANSPORT_CONNECTION_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "asio/ip/tcp.hpp"
#include "core/api/step.h"
#include "core/base/ids.h"
#include "core/wire/kinds.h"
#include "net_real/base/clock.h"
#include "net_real/base/limits.h"
#include "net_real/tls/tls_directory.h"
#include "net_real/transport/client_queue.h"
#include "net_real/transport/dialer.h"
#include "net_real/transport/frame_reader.h"
#include "net_real/transport/handshakes.h"

namespace bramah::net_real {

// Hears what happens to its connections. Calls come from the event loop, never from within a call to the connection.
class ConnectionOwner {
 public:
  // The peer said `hello`; the connection is usable. Once, before anything else.
  virtual void OnUp(ConnId conn, const v1::Hello& hello) = 0;
  // Bytes have come; OnUp and OnMessage follow for what they complete.
  virtual void OnRead() {}
  // `message` is borrowed for the call.
  virtual void OnMessage(ConnId conn, const Message& message) = 0;
  // Last call for this connection.
  virtual void OnDown(ConnId conn, CloseReason why) = 0;

 protected:
  ~ConnectionOwner() = default;
};

// Which replicas, by number, this process is cut off from.
using CutOff = std::function<bool(uint32_t member)>;

v1::Farewell Refusal(v1::Code code, const std::string& reason);

// How connections that are dialled are encrypted.
struct Encryption {
  Handshakes* handshakes = nullptr;                  // null: they are not
  std::function<std::shared_ptr<SSL_CTX>()> context;  // with what now; null: in plaintext
};

// Of a client, always, with whatever is in its files then.
Encryption EncryptionOf(std::shared_ptr<TlsDirectory> tls, Handshakes* handshakes);

// What all connections of a loop share, so that an idle one costs little.
struct ConnectionShare {
  Limits limits;
  size_t unread = 0;                 // bytes queued for clients
  MessageSlots slots;                // where messages are decoded
  std::array<char, 64 << 10> input;  // what was just read
  bool followed = false;             // the message that an owner is told, by another one of the same read
  CutOff cut_off;                    // null: from nobody
  Encryption encryption;             // of what is dialled
  bool only_replicas = false;        // an encrypted peer must prove that it is the replica it claims to be; else the owner checks
  const v1::Farewell* refusal = nullptr;  // while an owner hears OnDown: what one side has against the other, if that is known
};

// Lives on the thread of its io_context, kept alive by its pending operations.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  static constexpr Duration kHandshakeMax = 2 * kSecond;
  static constexpr Duration kFarewellMax = kSecond;  // for the peer to read what was sent before a close

  // `owner` outlives Close() or OnDown.
  Connection(asio::io_context& io, ConnId id, ConnectionOwner* owner, std::shared_ptr<ConnectionShare> share);

  // Exactly one of these, once. Says `hello` as soon as the stream stands. `place` is given back when the socket is closed.
  void Dial(std::string_view endpoint, const v1::Hello& hello);
  void Adopt(asio::ip::tcp::socket socket, const v1::Hello& hello, std::shared_ptr<void> place, Security security = {});

  // Who the peer is, as its certificate says; null: nothing proves it.
  const TlsIdentity* peer() const { return peer_.has_value() ? &*peer_ : nullptr; }

  // Appends a frame to the queue; Flush starts writing it.
  void Queue(std::string_view frame);
  void Flush();
  // The same, but a client's connection waits for its turn.
  void FlushInTurn();

  // Bytes that are queued: the peer has not read what came before.
  size_t unread() const { return filling_.size() + writing_.size(); }

  // For how long the peer has said nothing, and has not finished what it began to say; to be called now and then, for it knows
  // only what happened between two calls.
  struct Quiet {
    Duration silent = 0;
    Duration unfinished = 0;
  };
  Quiet Look(Time now);

  // The owner hears nothing more. What is queued goes out, and the peer has a moment to read it.
  void Close();
  // Ends with the reason, if the peer has said Hello, instead of what it was not sent yet.
  void Close(const v1::Farewell& why);

 private:
  void OnDialled(asio::ip::tcp::socket socket);
  void Begin(asio::ip::tcp::socket socket, Security security);
  void Read();
  void TakeInput();
  // What has come, as it came, and decrypted.
  void Open(std::string_view bytes);
  void Take(std::string_view bytes);
  // What this side and the peer say to each other is lost, as on a network that is partitioned; the stream stands.
  bool IsCut() const { return member_ != 0 && share_->cut_off != nullptr && share_->cut_off(member_); }
  // False if nothing more is to be read.
  bool TakeMessage(const Message& message);
  void TakeHello(const v1::Hello& hello);
  bool TakesLargeFrames() const { return up_ && between_replicas_; }
  void OnWritten();
  // Ends it from this side; `reason`, if there is one, is told to the peer: cause, "; " and what to do.
  void Fail(CloseReason why, const std::string& reason = {});
  // Ends it because one side does not accept how the other proves who it is; `reason` as above.
  void Mistrust(const std::string& reason);
  void FailWith(const v1::Farewell& refusal);
  // Keeps the sum of all clients right.
  void CountUnread();
  void Release();

  const ConnId id_;
  ConnectionOwner* owner_;  // null once closed
  const std::shared_ptr<ConnectionShare> share_;
  asio::io_context& io_;
  asio::ip::tcp::socket socket_;
  std::shared_ptr<Dialer> dialer_;  // null: accepted
  std::shared_ptr<void> place_;
  ClientQueue* queue_ = nullptr;  // where its input waits; null if it was dialled, or its peer is a replica
  BootTimer limit_;  // of the time until Hello, later of the time to leave
  bool between_replicas_ = false;  // until the peer's Hello: this side is one
  bool up_ = false;                // that Hello has come
  bool client_ = false;
  bool dialled_by_replica_ = false;
  uint32_t member_ = 0;  // the replica that the peer says to be; 0: none, or it has said nothing yet
  std::unique_ptr<TlsFilter> filter_;  // null: not encrypted
  std::optional<TlsIdentity> peer_;
  FrameReader reader_;
  std::string filling_;  // queued; becomes writing_ when that is done
  std::string writing_;  // handed to the socket
  size_t counted_ = 0;   // of share_->unread
  bool heard_ = true;    // since the last look, as the following
  bool finished_ = true;
  Time heard_at_ = 0;
  Time begun_at_ = 0;
  bool relays_ = false;      // it has carried a Relay, or a ZkSegment without a link window
  bool overflowed_ = false;  // frames were dropped: nothing may follow them
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TRANSPORT_CONNECTION_H_
