// CellCertificates: who the replicas and the user of a cell on this machine are, in the directory of the cell:
//
// tls/ca         the CA of the cell, see cli/cert/certificate_authority.h
// tls/mode       how its replicas speak, see net_real/tls/tls_directory.h; tls/replica-N/mode follows
// tls/replica-N  the --tls of a replica
// tls/user       the --tls of clients, with one principal
//
// Only the owner may read them, as the data of the replicas beside them: whoever can has the whole cell.
#ifndef BRAMAH_CLI_LOCAL_CELL_CELL_CERTIFICATES_H_
#define BRAMAH_CLI_LOCAL_CELL_CELL_CERTIFICATES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "cli/local_cell/cell_directory.h"
#include "net_real/base/failure.h"
#include "net_real/tls/tls_directory.h"

namespace bramah::cli {

class CellCertificates {
 public:
  // `directory` outlives this object and is open before anything is asked of it. `login` is the principal of a user who never
  // named another one.
  CellCertificates(const CellDirectory& directory, std::string login) : directory_(directory), login_(std::move(login)) {}

  // Whether replicas are to be started with certificates: from when Make was successful.
  bool exist() const;
  // Makes the CA; does nothing if there is one.
  std::optional<net_real::Failure> Make(net_real::TlsMode mode) const;

  // The rest only if they exist. Where there is no room for a new certificate the present one does.

  // The principal of the user's certificate.
  std::string UserPrincipal() const;
  // New certificates for all members and the user. Empty `principal`: he keeps the one that he has.
  std::optional<net_real::Failure> Renew(const std::string& principal) const;
  // A certificate for a replica that has none, and the mode of the others.
  std::optional<net_real::Failure> Equip(uint32_t id) const;
  void Remove(uint32_t id) const;

  std::optional<net_real::Failure> SetMode(net_real::TlsMode mode) const;
  std::string mode() const;

  // Absolute, as the next.
  std::string ReplicaPath(uint32_t id) const { return path() + "/replica-" + std::to_string(id); }
  std::string UserPath() const { return path() + "/user"; }

 private:
  std::string path() const;
  std::optional<net_real::Failure> Issue(uint32_t replica, const std::string& principal, const std::string& place) const;
  std::optional<net_real::Failure> IssueToUser(const std::string& principal) const;

  const CellDirectory& directory_;
  const std::string login_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_CELL_CERTIFICATES_H_
