#include "bramah/internal/version/planted_bug.h"

namespace bramah {

std::string PlantedBug() { return ""; }

std::string CommandOfProgram(const std::string& usual) { return usual; }

}  // namespace bramah
