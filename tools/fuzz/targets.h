// The fuzz targets. Each takes any bytes, and fails a check if what reads them does not do what it promises. The bytes say what
// happens (input.h), with checksums and ids that are right unless they are said to be wrong: so messages get beyond the first look.
#ifndef BRAMAH_TOOLS_FUZZ_TARGETS_H_
#define BRAMAH_TOOLS_FUZZ_TARGETS_H_

#include <string_view>

namespace bramah::fuzz {

void FuzzFrames(std::string_view bytes);    // core/wire: one frame, from any sender
void FuzzStream(std::string_view bytes);    // net_real: a connection's bytes, in any pieces
void FuzzServer(std::string_view bytes);    // core/replica: any messages of clients and members, in any order
void FuzzClient(std::string_view bytes);    // core/client: any calls and any answers
void FuzzCommands(std::string_view bytes);  // core/cell: any entries
void FuzzState(std::string_view bytes);     // core/cell: a snapshot's state
void FuzzDisk(std::string_view bytes);      // core/storage: a data directory
void FuzzText(std::string_view bytes);      // core/api, core/lock: names, sequencers, lists
void FuzzPem(std::string_view bytes);       // net_real: certificates and the names in them
void FuzzTls(std::string_view bytes);       // net_real: one end of an encrypted connection
void FuzzPlans(std::string_view bytes);     // sim/plan: plans as people edit them
void FuzzZooKeeper(std::string_view bytes);  // core/zk: the bytes of ZooKeeper clients
void FuzzImport(std::string_view bytes);     // core/zk/import: the files of a ZooKeeper server
void FuzzDns(std::string_view bytes);        // services/dns/zone: queries, and files of records
void FuzzProxy(std::string_view bytes);      // core/proxy, core/replica: any messages on either side of a proxy
void FuzzConfig(std::string_view bytes);     // cli/server: configuration files
void FuzzBatch(std::string_view bytes);      // cli/files: batch scripts
void FuzzCells(std::string_view bytes);      // bramah/internal/client: cell lists
void FuzzCampaign(std::string_view bytes);   // lab/campaign: the lines of result files
void FuzzSasl(std::string_view bytes);       // net_real/sasl: tokens in a stream, users files, principals
void FuzzZnode(std::string_view bytes);      // cli/znode: the responses of a ZooKeeper port
void FuzzTrace(std::string_view bytes);      // sim/diff: the traces of runs

struct Target {
  std::string_view name;  // of its folder in testdata/fuzz
  void (*run)(std::string_view bytes);
};
inline constexpr Target kTargets[] = {
    {"frames", FuzzFrames},     {"stream", FuzzStream}, {"server", FuzzServer}, {"client", FuzzClient},
    {"commands", FuzzCommands}, {"state", FuzzState},   {"disk", FuzzDisk},     {"text", FuzzText},
    {"pem", FuzzPem},           {"tls", FuzzTls},       {"plans", FuzzPlans},   {"zookeeper", FuzzZooKeeper},
    {"import", FuzzImport},     {"dns", FuzzDns},       {"proxy", FuzzProxy},   {"config", FuzzConfig},
    {"batch", FuzzBatch},       {"cells", FuzzCells},   {"campaign", FuzzCampaign}, {"sasl", FuzzSasl},
    {"znode", FuzzZnode},       {"trace", FuzzTrace},
};

}  // namespace bramah::fuzz

#endif  // BRAMAH_TOOLS_FUZZ_TARGETS_H_
