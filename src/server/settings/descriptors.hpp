#pragma once
// The division of file descriptors between clients and other uses.

namespace meshmq::server {

/// The system gives out the lowest free number: so a number says how many are in use. The last quarter,
/// 1024 at most, is kept for operators, other nodes and files.
struct DescriptorMarks {
  int clients;  ///< no client is accepted with a descriptor of this number or above
  int scarce;   ///< from here on, other ports evict silent connections
};
/// The marks for the process's current descriptor limit.
DescriptorMarks descriptor_marks();

/// Grows the kernel's descriptor table in advance. Once a process has threads, each doubling of that table
/// stalls the accepting worker for some 10 ms.
void reserve_descriptors();

}  // namespace meshmq::server
