# The simulator: the same node::Control and node::Worker that the server runs, on a virtual network.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_executable(meshmq_sim ${sources})
target_include_directories(meshmq_sim PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(meshmq_sim PRIVATE meshmq_node)

if(MESHMQ_SANITIZE)
  set(MESHMQ_SIM_SEEDS 100)
else()
  set(MESHMQ_SIM_SEEDS 1000)
endif()
add_test(NAME sim.seeds COMMAND meshmq_sim --seeds ${MESHMQ_SIM_SEEDS})
set_tests_properties(sim.seeds PROPERTIES LABELS sim TIMEOUT 300)

# The same with nodes that find each other.
math(EXPR MESHMQ_SIM_DISCOVERY_SEEDS "${MESHMQ_SIM_SEEDS} / 2")
add_test(NAME sim.discovery COMMAND meshmq_sim --discovery --seeds ${MESHMQ_SIM_DISCOVERY_SEEDS})
set_tests_properties(sim.discovery PROPERTIES LABELS sim TIMEOUT 300)

# Clocks that are wrong, where not everybody hears of everybody.
add_test(NAME sim.clocks COMMAND meshmq_sim --clocks --nodes 3 --seeds ${MESHMQ_SIM_DISCOVERY_SEEDS})
add_test(NAME sim.clocks_fixed_seeds COMMAND meshmq_sim --clocks --nodes 3 --seed 1391 1575 4877)
set_tests_properties(sim.clocks sim.clocks_fixed_seeds PROPERTIES LABELS sim TIMEOUT 300)

# Connections of one client id that race on all nodes.
math(EXPR MESHMQ_SIM_RACE_SEEDS "${MESHMQ_SIM_SEEDS} / 5")
add_test(NAME sim.race COMMAND meshmq_sim --race --seeds ${MESHMQ_SIM_RACE_SEEDS})
set_tests_properties(sim.race PROPERTIES LABELS sim TIMEOUT 300)

# Nodes that end and start again, with and without warning.
math(EXPR MESHMQ_SIM_RESTART_SEEDS "${MESHMQ_SIM_SEEDS} / 2")
add_test(NAME sim.restarts COMMAND meshmq_sim --restarts --seeds ${MESHMQ_SIM_RESTART_SEEDS})
set_tests_properties(sim.restarts PROPERTIES LABELS sim TIMEOUT 300)

# Durable sessions on nodes that crash.
add_test(NAME sim.crashes COMMAND meshmq_sim --crashes --seeds ${MESHMQ_SIM_RESTART_SEEDS})
add_test(NAME sim.crashes_fixed_seeds COMMAND meshmq_sim --crashes --seed 60 94)
set_tests_properties(sim.crashes sim.crashes_fixed_seeds PROPERTIES LABELS sim TIMEOUT 300)

# Nodes that die, and the wills of their clients.
math(EXPR MESHMQ_SIM_MOURNING_SEEDS "${MESHMQ_SIM_SEEDS} / 2")
add_test(NAME sim.mourning COMMAND meshmq_sim --mourning --seeds ${MESHMQ_SIM_MOURNING_SEEDS})
set_tests_properties(sim.mourning PROPERTIES LABELS sim TIMEOUT 300)
add_test(NAME sim.mourning_fixed_seeds COMMAND meshmq_sim --mourning --seed 10 66 283 794 3094 3189)
set_tests_properties(sim.mourning_fixed_seeds PROPERTIES LABELS sim TIMEOUT 60)

# Clients that are evened out between the nodes.
math(EXPR MESHMQ_SIM_BALANCE_SEEDS "${MESHMQ_SIM_SEEDS} / 5")
add_test(NAME sim.balance COMMAND meshmq_sim --balance --seeds ${MESHMQ_SIM_BALANCE_SEEDS})
set_tests_properties(sim.balance PROPERTIES LABELS sim TIMEOUT 300)

# Clients that want the same exclusive subscriptions.
math(EXPR MESHMQ_SIM_EXCLUSIVE_SEEDS "${MESHMQ_SIM_SEEDS} / 10")
add_test(NAME sim.exclusive COMMAND meshmq_sim --exclusive --seeds ${MESHMQ_SIM_EXCLUSIVE_SEEDS})
set_tests_properties(sim.exclusive PROPERTIES LABELS sim TIMEOUT 300)
add_test(NAME sim.exclusive_fixed_seeds COMMAND meshmq_sim --exclusive --seed 159 228 746 1244)
set_tests_properties(sim.exclusive_fixed_seeds PROPERTIES LABELS sim TIMEOUT 60)

# Sessions that hurry from node to node.
math(EXPR MESHMQ_SIM_ORDER_SEEDS "${MESHMQ_SIM_SEEDS} / 20")
add_test(NAME sim.order COMMAND meshmq_sim --order --seeds ${MESHMQ_SIM_ORDER_SEEDS})
set_tests_properties(sim.order PROPERTIES LABELS sim TIMEOUT 300)

# Nodes that stand still while clients subscribe elsewhere.
add_test(NAME sim.hanging COMMAND meshmq_sim --hanging --seeds 50)
set_tests_properties(sim.hanging PROPERTIES LABELS sim TIMEOUT 300)

# Clients that come to nodes as soon as they are open.
math(EXPR MESHMQ_SIM_OPENINGS_SEEDS "${MESHMQ_SIM_SEEDS} / 5")
add_test(NAME sim.openings COMMAND meshmq_sim --openings --seeds ${MESHMQ_SIM_OPENINGS_SEEDS})
add_test(NAME sim.openings_fixed_seeds COMMAND meshmq_sim --openings --seed 90)
set_tests_properties(sim.openings sim.openings_fixed_seeds PROPERTIES LABELS sim TIMEOUT 300)

# Rows that are deleted while nodes are away, and old disks that come back.
math(EXPR MESHMQ_SIM_DELETION_SEEDS "${MESHMQ_SIM_SEEDS} / 5")
add_test(NAME sim.deletions COMMAND meshmq_sim --deletions --seeds ${MESHMQ_SIM_DELETION_SEEDS})
set_tests_properties(sim.deletions PROPERTIES LABELS sim TIMEOUT 300)

# Seeds that once broke something, whatever the number of seeds above.
add_test(NAME sim.fixed_seeds COMMAND meshmq_sim --seed 21 239 344 678 884 1085 1320 1985 2139 2265 2912 5044 6134 6375 10782
                                      10847 11458 11892 14370 14385 16462 20077 20079 23915 25895 30437 900434)
set_tests_properties(sim.fixed_seeds PROPERTIES LABELS sim TIMEOUT 60)
add_test(NAME sim.fixed_seeds_of_3 COMMAND meshmq_sim --nodes 3 --seed 211190)
add_test(NAME sim.fixed_seeds_of_4 COMMAND meshmq_sim --nodes 4 --seed 213354 500707 502835)
add_test(NAME sim.clocks_fixed_seeds_of_4 COMMAND meshmq_sim --clocks --nodes 4 --seed 3804)
add_test(NAME sim.fixed_seeds_of_5 COMMAND meshmq_sim --nodes 5 --seed 201235 212443)
set_tests_properties(sim.fixed_seeds_of_3 sim.fixed_seeds_of_4 sim.clocks_fixed_seeds_of_4 sim.fixed_seeds_of_5 PROPERTIES LABELS sim TIMEOUT 60)
