// Lets one process load several copies of the library, of the same release or of different ones.
//
// When it is loaded, generated code registers its .proto file with Protocol Buffers, which has one registry per process and
// aborts if a name is taken. In the installed libraries, static_library.bzl sends that call here. The first copy keeps its names.
// Later ones register as copy2/core/wire/wire.proto with the package copy2.bramah.v1, and so on. No copy uses another's
// descriptors, whose fields may differ, and the encoding of messages does not depend on these names.
#include <string>

#include "google/protobuf/descriptor.h"
#include "google/protobuf/descriptor.pb.h"
#include "google/protobuf/generated_message_reflection.h"

namespace {

namespace protobuf = google::protobuf;
using protobuf::internal::DescriptorTable;

// Unlike generated_pool(), this builds no descriptors in a process that has only one copy.
bool IsRegistered(const std::string& file) {
  return protobuf::DescriptorPool::internal_generated_pool()->FindFileByName(file) != nullptr;
}

// Fields name their types in full, as in ".bramah.v1.Code". All types are in the same file.
void PrefixTypeNames(const std::string& prefix, protobuf::RepeatedPtrField<protobuf::DescriptorProto>& messages) {
  for (protobuf::DescriptorProto& message : messages) {
    for (protobuf::FieldDescriptorProto& field : *message.mutable_field()) {
      if (field.has_type_name()) field.set_type_name("." + prefix + field.type_name());
    }
    PrefixTypeNames(prefix, *message.mutable_nested_type());
  }
}

// Never freed, because the registry points to it for the life of the process. It is one block, which a leak checker can reach.
const char* LastingCopy(const std::string& text) {
  char* const copy = new char[text.size() + 1]();
  text.copy(copy, text.size());
  return copy;
}

void TakeFreeNames(DescriptorTable& table) {
  std::string prefix;
  int copy = 1;
  do {
    prefix = "copy" + std::to_string(++copy);
  } while (IsRegistered(prefix + "/" + table.filename));

  protobuf::FileDescriptorProto file;
  file.ParseFromArray(table.descriptor, table.size);
  file.set_name(prefix + "/" + file.name());
  file.set_package(prefix + "." + file.package());
  PrefixTypeNames(prefix, *file.mutable_message_type());

  const std::string encoded = file.SerializeAsString();
  table.filename = LastingCopy(file.name());
  table.descriptor = LastingCopy(encoded);
  table.size = static_cast<int>(encoded.size());
}

}  // namespace

// Replaces the constructor AddDescriptorsRunner(const DescriptorTable*). The table is in writable memory: it has a mutable
// member.
extern "C" void BramahRegisterMessages(void* /*runner*/, DescriptorTable* table) {
  if (table->is_initialized) return;  // an earlier initialiser has used the messages, which registers them
  if (IsRegistered(table->filename)) TakeFreeNames(*table);
  const protobuf::internal::AddDescriptorsRunner registered(table);
}
