#pragma once
// The identifiers of connections, workers and requests.

#include <cstdint>

#include "base/strong_id.hpp"

namespace meshmq::broker {

/// Index of a connection in its worker's table; chosen by the shell, reused only after Broker::closed().
using ConnId = StrongId<struct ConnIdTag, std::uint32_t>;
/// Workers of a node are numbered from 0.
using WorkerIndex = StrongId<struct WorkerIndexTag, std::uint16_t>;
/// Correlates a later response with its request across threads. Each kind of request has its own type: unique
/// per broker and never reused. 0: none.
using Token = std::uint64_t;
using PublishToken = StrongId<struct PublishTokenTag, Token>;
using SubscribeToken = StrongId<struct SubscribeTokenTag, Token>;
using SessionToken = StrongId<struct SessionTokenTag, Token>;
using AdmissionToken = StrongId<struct AdmissionTokenTag, Token>;

}  // namespace meshmq::broker
