#pragma once
// Help that needs no node: an overview of the commands, and corrections of mistyped ones.

#include <string>
#include <vector>

namespace meshmq::ctl {

/// Fits a screen of 24 lines and 80 columns.
std::string overview();

/// A line that proposes a similar command or subcommand; empty if there is none, or nothing is mistyped.
/// It never repeats arguments, which may be passwords.
std::string suggestion(const std::vector<std::string>& words);

}  // namespace meshmq::ctl
