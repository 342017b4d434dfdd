#pragma once
// Which descriptors are for whom.

namespace meshmq::server {

/// The system gives out the lowest free number: so a number says how many are in use. The last quarter,
/// 1024 at most, is kept for operators, other nodes and files.
struct DescriptorMarks {
  int clients;  ///< no client is accepted with a descriptor of this number or above
  int scarce;   ///< from here on silent callers of the other ports make room
};
/// By the limit that this process has now.
DescriptorMarks descriptor_marks();

/// Has the kernel make room for the descriptors of clients. Once a process has threads, each doubling of that
/// table stops the worker that accepts for some 10 ms.
void reserve_descriptors();

}  // namespace meshmq::server
