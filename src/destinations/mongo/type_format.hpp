#pragma once
// The records of MongoDB: a collection, a document in Extended JSON, and the default for its _id.

#include "rule/contract/types.hpp"

namespace meshmq::rule {

Result<RecordFormatPtr> compile_mongo(const Value& params, const Value& config, Dialect dialect);

}  // namespace meshmq::rule
