# The simulator: the same node::Control and node::Worker that the server runs, on a virtual network.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
if(MESHMQ_SANITIZE)
  list(FILTER sources EXCLUDE REGEX "/allocator.cpp$")
endif()
add_executable(meshmq_sim ${sources})
target_include_directories(meshmq_sim PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(meshmq_sim PRIVATE meshmq_node)

# meshmq_sim_test(NAME [SEEDS count] [OPTIONS ...] [FIXED seeds that once broke something...]); modes: docs/internals/testing.md.
# Sanitizers make it twenty times slower: they see a twentieth of the seeds, too few for coverage marks, and no fixed ones.
function(meshmq_sim_test NAME)
  cmake_parse_arguments(S "" "SEEDS" "OPTIONS;FIXED" ${ARGN})
  if(S_SEEDS)
    # A thousand combined seeds take several minutes on a slow core.
    set(timeout 900)
    if(MESHMQ_SANITIZE)
      math(EXPR S_SEEDS "(${S_SEEDS} + 19) / 20")
      # In a smaller sample, single seeds decide the share of checked deliveries.
      if("--min-checked" IN_LIST S_OPTIONS AND S_SEEDS LESS 100)
        set(S_SEEDS 100)
      endif()
      list(APPEND S_OPTIONS --ignore-marks)
    endif()
    meshmq_test(NAME sim.${NAME} COMMAND meshmq_sim ${S_OPTIONS} --seeds ${S_SEEDS})
    set_tests_properties(sim.${NAME} PROPERTIES LABELS sim TIMEOUT ${timeout})
  endif()
  if(S_FIXED AND NOT MESHMQ_SANITIZE)
    meshmq_test(NAME sim.${NAME}_fixed COMMAND meshmq_sim ${S_OPTIONS} --seed ${S_FIXED})
    set_tests_properties(sim.${NAME}_fixed PROPERTIES LABELS sim TIMEOUT 300)
  endif()
endfunction()

# meshmq_sim_failure(NAME regex options...): the simulator must exit with 1, and its output must match.
function(meshmq_sim_failure NAME EXPECTED)
  if(NOT MESHMQ_SANITIZE)
    meshmq_test(NAME sim.${NAME} COMMAND sh -c [["$0" "$@"; echo "exit status $?."]] $<TARGET_FILE:meshmq_sim> ${ARGN})
    set_tests_properties(sim.${NAME} PROPERTIES LABELS sim TIMEOUT 300
                                                PASS_REGULAR_EXPRESSION "${EXPECTED}.*exit status 1[.]")
  endif()
endfunction()

# The short simulation of `make test`.
meshmq_sim_test(short SEEDS 100 OPTIONS --combined)
set_tests_properties(sim.short PROPERTIES LABELS short)

meshmq_sim_test(
  seeds SEEDS 1000
  FIXED 21 55 61 110 239 303 331 809 2492 2566 4749
        344 461 678 821 884 1085 1320 1985 2139 2265 2912 5044 6134 6375 10782 10847 11458 11892 14370
        14385 16462 20077 20079 23915 25895 30437 900434)
meshmq_sim_test(three_nodes OPTIONS --nodes 3 FIXED 211190)
meshmq_sim_test(four_nodes OPTIONS --nodes 4 FIXED 213354 500707 502835)
meshmq_sim_test(five_nodes OPTIONS --nodes 5 FIXED 201235 212443)
meshmq_sim_test(discovery SEEDS 60 OPTIONS --discovery)
meshmq_sim_test(clocks SEEDS 60 OPTIONS --clocks --nodes 3 FIXED 146 1391 1575 4877)
meshmq_sim_test(clocks_of_four OPTIONS --clocks --nodes 4 FIXED 3804)
meshmq_sim_test(race SEEDS 20 OPTIONS --race)
meshmq_sim_test(restarts SEEDS 60 OPTIONS --restarts)
meshmq_sim_test(combined SEEDS 1000 OPTIONS --combined --min-checked 80)
meshmq_sim_test(group_beyond_replica FIXED 1431 OPTIONS --combined)
meshmq_sim_test(combined FIXED 19609 OPTIONS --combined --without few_ids,small_budget)
meshmq_sim_test(small_links FIXED 934 OPTIONS --combined --with small_links)
meshmq_sim_test(late_import FIXED 1081 OPTIONS --combined)
meshmq_sim_test(rare_failures FIXED 2837 4516 7147 8774 9314 11156 12280 13900 15208 15575 16207 19256 OPTIONS --combined)
meshmq_sim_test(unconfirmed_moves FIXED 5880 7905 11289 14648 16847 17997 OPTIONS --combined)
# No script reaches this mark, so a seed guards it. If the random draws change, find another that reaches it.
if(NOT MESHMQ_SANITIZE)
  meshmq_test(NAME sim.unsubscribe_survives_merge COMMAND meshmq_sim --combined --seed 5880 --verbose)
  set_tests_properties(sim.unsubscribe_survives_merge PROPERTIES LABELS sim TIMEOUT 300
                       PASS_REGULAR_EXPRESSION "mark. a merge leaves out a subscription")
endif()
meshmq_sim_test(documented_exceptions FIXED 688 2404 5931 7103 16291 OPTIONS --combined)
meshmq_sim_test(hooked_rules SEEDS 200 OPTIONS --combined --with hooks,republish,qos2,wills)
meshmq_sim_test(long_wait SEEDS 200 OPTIONS --combined --with long_wait)
meshmq_sim_test(long_faults SEEDS 12 OPTIONS --combined --with long_faults)
meshmq_sim_test(no_handover SEEDS 100 OPTIONS --combined --with no_handover)
meshmq_sim_test(maintenance SEEDS 200 FIXED 1140 OPTIONS --combined --faults maintenance --with qos2,shared,delayed)
meshmq_sim_test(regressions SEEDS 10 OPTIONS --regression all --max-seeds 400)
# A scenario that violates nothing still fails if it misses its coverage mark.
meshmq_sim_failure(missed_mark "MISSED MARK: none of 3 seeds .* failover of an owner.*3 passed, 0 failed"
                   --regression new_owner_without_row --skip-script --seeds 2 --max-seeds 3)
# These scenarios depend on a race that only some seeds meet.
meshmq_sim_test(stop_beside_paused_node SEEDS 200 OPTIONS --regression stop_beside_paused_node)
meshmq_sim_test(slow_replay_at_failover SEEDS 400 OPTIONS --regression slow_replay_at_failover)
meshmq_sim_test(last_disk_lost SEEDS 60 OPTIONS --regression last_disk_lost)
meshmq_sim_test(power_loss_during_move SEEDS 60 OPTIONS --regression power_loss_during_move)
meshmq_sim_test(crash_after_silent_move SEEDS 60 OPTIONS --regression crash_after_silent_move)
meshmq_sim_test(stop_during_resumption SEEDS 60 OPTIONS --regression stop_during_resumption)
meshmq_sim_test(express_waves SEEDS 100 OPTIONS --regression express_waves)
meshmq_sim_test(partition_during_move SEEDS 200 OPTIONS --regression partition_during_move)
meshmq_sim_test(stop_beside_silent_partition SEEDS 200 OPTIONS --regression stop_beside_silent_partition)
meshmq_sim_test(minority_during_move SEEDS 300 OPTIONS --regression minority_during_move)
meshmq_sim_test(minority_in_turn SEEDS 60 OPTIONS --regression minority_in_turn)
meshmq_sim_test(return_to_full_buffers SEEDS 100 OPTIONS --regression return_to_full_buffers)
meshmq_sim_test(order_after_moves_and_failover SEEDS 100 OPTIONS --regression order_after_moves_and_failover)
meshmq_sim_test(crash_behind_new_partition SEEDS 200 OPTIONS --regression crash_behind_new_partition)
meshmq_sim_test(group_behind_silent_partition SEEDS 200 OPTIONS --regression group_behind_silent_partition)
meshmq_sim_test(group_hints_at_empty_node SEEDS 300 OPTIONS --regression group_hints_at_empty_node)
meshmq_sim_test(group_hints_after_pause SEEDS 1000 OPTIONS --regression group_hints_after_pause)
meshmq_sim_test(mourning SEEDS 60 OPTIONS --mourning FIXED 10 66 283 794 3094 3189)
meshmq_sim_test(balance SEEDS 20 OPTIONS --balance)
meshmq_sim_test(exclusive SEEDS 20 OPTIONS --exclusive FIXED 34 159 228 746 1244)
meshmq_sim_test(order SEEDS 5 OPTIONS --order)
meshmq_sim_test(hanging SEEDS 60 OPTIONS --hanging)
meshmq_sim_test(parking SEEDS 100 OPTIONS --parking)
meshmq_sim_test(streams SEEDS 24 OPTIONS --streams)
meshmq_sim_test(openings SEEDS 20 OPTIONS --openings FIXED 90)
meshmq_sim_test(deletions SEEDS 20 OPTIONS --deletions)
meshmq_sim_test(backups SEEDS 100 OPTIONS --backups)
meshmq_sim_failure(backups_without_hold "has lost message" --backups --without-hold --seeds 100)
meshmq_sim_test(tables SEEDS 100 OPTIONS --tables)
meshmq_sim_failure(tables_without_second_copy "has lost the retained change" --tables --without-second-copy --seeds 20)
meshmq_sim_failure(tables_without_flow_control "has lost its lease" --tables --without-flow-control --seeds 20)
meshmq_sim_test(flow_control SEEDS 100 OPTIONS --combined --with flow_control,retained,delayed)
meshmq_sim_test(wrong_clock SEEDS 60 OPTIONS --wrong-clock)
meshmq_sim_failure(wrong_clock_trusted "the stream has kept" --wrong-clock --trust-clocks --seeds 10)
meshmq_sim_test(backends SEEDS 20 OPTIONS --backends)
meshmq_sim_test(rights SEEDS 100 OPTIONS --rights)

# Expected failures: each shows a defect of the broker. A range above must leave them out with --skip-seed.
# See docs/internals/testing.md.
# After a stop of all nodes, one serves alone and gives a client a second session. The merge repeats a message whose
# PUBREC the first session has missed, and graceful stops excuse no duplicate. cluster.restart_wait prevents it.
meshmq_sim_failure(known_combined_3697 ": 1 violations.* d3 receives 39 twice " --combined --seed 3697)
meshmq_sim_failure(known_combined_16848 ": 2 violations.* d0 receives 358 twice " --combined --seed 16848)
meshmq_sim_test(restart_wait OPTIONS --combined --with restart_wait FIXED 3697 16848)
# A node stops while the rule of a delayed message has waited more than a second for a failed hook server.
meshmq_sim_failure(known_combined_15262 ": 1 violations.* d5 receives 333 twice " --combined --seed 15262)
# A session moves three times over congested links during a stop. The seed passes without its lowered limits of IDs.
meshmq_sim_failure(known_combined_1651 ": 16 violations.* d11 receives 151 twice " --combined --seed 1651)
# A restarting node gets a replay before it has numbered the sender, and later messages after that. It takes them for
# two routes and merges them by time, so a clock that was set back reorders the messages of one publisher.
meshmq_sim_failure(known_combined_14429 ": 1 violations.* d2 receives 121 after 124" --combined --seed 14429)
# A node stops on a full disk, and a shared subscription then gets a message again.
meshmq_sim_failure(known_combined_13790 ": 2 violations.* d1 receives 231 twice " --combined --seed 13790)
# A client gets a second session while the failover of its first one is late.
meshmq_sim_failure(known_combined_17238 ": 1 violations.* d2 lost its session" --combined --seed 17238)
# A session moves during a partition. At the heal, a direct message overtakes the buffer for its former node.
meshmq_sim_failure(known_combined_11880 ": 2 violations.* d4 receives 370 after 380" --combined --seed 11880)
# A publisher switches nodes while a congested link, and not a failure, keeps its earlier message buffered.
meshmq_sim_failure(known_combined_3373 ": 2 violations.* d2 receives 190 after 217" --combined --seed 3373)
# After a partition of more than five minutes, an unused promoted session is merged as a second one.
meshmq_sim_failure(known_combined_18787 ": 6 violations.* d3 receives 162 after its UNSUBACK" --combined --seed 18787)
