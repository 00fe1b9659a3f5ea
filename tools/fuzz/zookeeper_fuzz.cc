// The bytes of ZooKeeper clients. Whatever they are, the store stays one that a snapshot holds, and all watches go with their
// clients.
#include <array>
#include <string>

#include "core/base/check.h"
#include "core/zk/testing/jute_fields.h"
#include "core/zk/testing/lone_front_end.h"
#include "tools/fuzz/input.h"
#include "tools/fuzz/store_check.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {

void FuzzZooKeeper(std::string_view bytes) {
  zk::LoneFrontEnd cell;
  cell.options.reap_every = kSecond;
  cell.options.window_bytes = 1'000;
  cell.options.allows_ttl = true;
  cell.options.entry_bytes_max = 200;
  std::array<ConnId, 4> clients;
  for (Input in(bytes); !in.done();) {
    const uint8_t what = in.Byte();
    ConnId& conn = clients[what / 8 % clients.size()];
    if (!cell.IsOpen(conn)) {
      conn = cell.Connect();
      if (what % 8 != 1) cell.Send(conn, zk::HandshakeFrame());
    }
    switch (what % 8) {
      case 1: cell.Send(conn, in.Bytes()); break;
      case 2: cell.Read(conn); break;
      case 3: cell.Disconnect(conn); break;
      case 4: cell.Pass(kSecond); break;
      default: cell.Send(conn, zk::Jute(in.Bytes()).bytes);
    }
  }
  for (const ConnId conn : clients) cell.Disconnect(conn);
  BRAMAH_CHECK(cell.service().watches().size() == 0);
  CheckThatItLoads(*cell.store(), Position(UINT32_MAX));
}

}  // namespace bramah::fuzz
