/*
 * One hint is replayed to the nodes whose routes match it, while its session moves or fails over. Routes reach
 * the sender late, and the flush barrier of a move can time out. outbox.pml covers the numbering of hints.
 * Code: node/forwarding/hint_replay.cpp and node/sessions/moves/outgoing_moves.cpp.
 *
 * When the hint is erased, the session must have it.
 * Each WITHOUT_ macro removes one rule, and check.sh requires a counterexample for it.
 */
#define NODES 3
#define NONE NODES
#define ALL 7
#define BIT(n) (1 << (n))

byte owner = 0;
byte former = NONE;  /* has a forwarding entry, which relays */
bool has;
byte changes = 3;

/* The sender. Sets of nodes are bit masks. */
byte routes = BIT(0);  /* as its workers see them */
byte doubted;          /* nodes that promote, or whose link is reported as broken */
byte participants;
byte in_transit;       /* links that carry the hint */
bool begun;

#ifndef WITHOUT_DOUBTED_NODES_TAKE_PART
#define NEEDED (routes | doubted)
#else
#define NEEDED routes
#endif

inline enlist() {
  in_transit = in_transit | (NEEDED & ~participants);
  participants = participants | NEEDED;
  begun = true
}

inline change_placement(nodes) {
  doubted = nodes;
  participants = 0;
  begun = false
}

inline receive(n) {
  in_transit = in_transit & ~BIT(n);
  has = has || owner == n || former == n
}

inline move(step) {
  changes--;
  former = owner;
  owner = (owner + step) % NODES
}

#define IS_ADOPTED (former != NONE && ((routes | doubted) & BIT(owner)))

active proctype cluster() {
  do
  :: d_step { !begun -> enlist() }
#ifndef WITHOUT_MATCHING_AGAIN_BEFORE_ERASING
  :: d_step { begun && in_transit == 0 && (NEEDED & ~participants) -> enlist() }
  :: begun && in_transit == 0 && doubted == 0 && !(NEEDED & ~participants) -> break
#else
  :: begun && in_transit == 0 && doubted == 0 -> break
#endif
  :: d_step { in_transit & BIT(0) -> receive(0) }
  :: d_step { in_transit & BIT(1) -> receive(1) }
  :: d_step { in_transit & BIT(2) -> receive(2) }

  :: d_step { changes > 0 && former == NONE && doubted == 0 -> move(1) }
  :: d_step { changes > 0 && former == NONE && doubted == 0 -> move(2) }
  /* A failover leaves no forwarding entry. */
  :: d_step { changes > 0 && former == NONE -> move(1); former = NONE; change_placement(doubted | BIT(owner)) }

  /* Each node's routes arrive by themselves. */
  :: d_step { routes = routes | BIT(owner) }
  :: d_step { routes = routes & (BIT(owner) | BIT(former)) }
  /* The new owner stops waiting for the sender, and reports their link. */
  :: d_step { former != NONE && !IS_ADOPTED -> change_placement(doubted | BIT(owner)) }
#ifndef WITHOUT_ROUTES_PRECEDE_THE_PLACEMENT
  :: d_step { doubted != 0 && (routes & BIT(owner)) -> change_placement(0) }
#else
  :: d_step { doubted != 0 -> change_placement(0) }
#endif
  /* A promoted session resumes behind a flush barrier, and must have its hints by then to keep their order. */
  :: d_step { begun && in_transit == 0 && (doubted & BIT(owner)) -> assert(has) }

  /* The forwarding entry ends: its flush barrier has passed, or has timed out behind the hint. */
  :: d_step { IS_ADOPTED && !(in_transit & BIT(former)) -> former = NONE }
  :: d_step {
       IS_ADOPTED && (in_transit & BIT(former)) ->
#ifndef WITHOUT_A_LATE_BARRIER_REPEATS_THE_REPLAY
       in_transit = in_transit | participants;
#endif
#ifndef WITHOUT_A_LATE_BARRIER_MATCHES_AGAIN
       enlist();
#endif
       former = NONE
     }
  /* An older node does not report that. Its session is still found if it stays on a bystander. */
  :: d_step { IS_ADOPTED && !(participants & BIT(owner)) -> former = NONE; changes = 0 }
  od;
  assert(has)
}
