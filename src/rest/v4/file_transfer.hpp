#pragma once
// Downloads and uploads of export files, in pieces.

#include "admin/data/backup.hpp"
#include "rest/contract/endpoint.hpp"

namespace meshmq::rest {

/// Answers with the data `{"filename": name, "file": ...}`.
void send_export(admin::Context& context, const Call& call, std::string_view name, admin::FileSource file);
/// Stores the file in a request body of that form.
void receive_export(admin::Context& context, const Call& call);

}  // namespace meshmq::rest
