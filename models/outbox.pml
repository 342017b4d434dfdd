/*
 * One outbox replays three hints to two nodes, while a session moves, crashes, and is merged with a duplicate.
 * Code: node/forwarding/hint_replay.cpp and broker/session/outbox_ranges.cpp.
 *
 * Sessions remember no message IDs here, as if those had all been evicted. Two properties must hold:
 *   - when the hints are erased, each session has all that match its subscriptions;
 *   - a session that has not been merged accepts none twice.
 * Each WITHOUT_ macro removes one rule, and check.sh requires a counterexample for it.
 */

#define HINTS 3
#define ALL 7
#define MOVING 2
#define MERGED 3
#define BIT(n) (1 << (n))
#define SPAN(first, last) (BIT((last) + 1) - BIT(first))

/* Sets of hints are bit masks. */
typedef Session {
  byte node;
  byte wants;
  byte has;
  byte offered;
  byte stored_has;
  byte stored_offered;
  byte run_on;    /* 1 + the node whose current run may extend a range, or 0 */
  byte run_first;
};

Session session[2];
byte sent[2];      /* by node: the progress of the current pass */
byte expected[2];  /* by node: the number that continues its run */
bool disturbed;    /* the current pass may have missed a session */
bool merged;
byte faults = 2;

inline commit(s) {
  session[s].stored_has = session[s].has;
  session[s].stored_offered = session[s].offered
}

inline offer(s, n, hint) {
#ifndef WITHOUT_A_GAP_ENDS_A_RUN
  if
  :: expected[n] != hint && session[s].run_on == n + 1 -> session[s].run_on = 0
  :: else
  fi;
#endif
  if
  :: session[s].node == n && (session[s].wants & BIT(hint)) ->
    if
#ifndef WITHOUT_OFFERED_HINTS_ARE_SKIPPED
    :: session[s].offered & BIT(hint)
#else
    :: false
#endif
    :: else ->
      assert(merged || !(session[s].has & BIT(hint)));
      session[s].has = session[s].has | BIT(hint)
    fi;
    if
    :: session[s].run_on != n + 1 || session[s].run_first > hint ->
      session[s].run_on = n + 1;
#ifndef WITHOUT_A_RANGE_BEGINS_AT_ARRIVAL
      session[s].run_first = hint
#endif
    :: else
    fi;
    session[s].offered = session[s].offered | SPAN(session[s].run_first, hint);
#ifdef WITHOUT_RANGES_COMMIT_WITH_MESSAGES
    session[s].stored_offered = session[s].offered
#endif
  :: else
  fi
}

inline receive(n) {
  offer(0, n, sent[n]);
  offer(1, n, sent[n]);
  sent[n]++;
  expected[n] = sent[n]
}

inline fault() {
  faults--;
#ifndef WITHOUT_ERASING_NEEDS_AN_UNDISTURBED_PASS
  disturbed = true
#endif
}

inline leave() {
  fault();
  session[0].node = MOVING;
#ifndef WITHOUT_A_MOVE_ENDS_A_RUN
  session[0].run_on = 0;
#endif
#ifdef WITHOUT_RANGES_MOVE_WITH_THE_SESSION
  session[0].offered = 0;
#endif
  commit(0)
}

inline merge() {
  fault();
  merged = true;
  session[0].wants = session[0].wants | session[1].wants;
  session[0].has = session[0].has | session[1].has;
#ifndef WITHOUT_A_MERGE_INTERSECTS
  session[0].offered = session[0].offered & session[1].offered;
#endif
  session[0].run_on = 0;
  session[1].node = MERGED;
  commit(0)
}

inline crash() {
  fault();
  session[0].has = session[0].stored_has;
  session[0].offered = session[0].stored_offered;
  session[0].run_on = 0
}

active proctype cluster() {
  byte wants;
  select(wants : 1 .. ALL);
  session[0].wants = wants;
  select(wants : 1 .. ALL);
  session[1].wants = wants;
  session[1].node = 1;
  do
  :: d_step { sent[0] < HINTS -> receive(0) }
  :: d_step { sent[1] < HINTS -> receive(1) }
  :: d_step { faults > 0 && sent[0] < HINTS -> sent[0]++; fault() }  /* a link is down */
  :: d_step { faults > 0 && session[0].node != MOVING -> leave() }
  :: d_step { session[0].node == MOVING -> session[0].node = 0 }
  :: d_step { session[0].node == MOVING -> session[0].node = 1 }
  :: d_step { faults > 0 && !merged && session[0].node != MOVING -> merge() }
  :: d_step { faults > 0 -> crash() }
  :: d_step { commit(0) }
  /* A new pass. In the broker, a forwarding entry relays the hints that pass a moving session. */
  :: d_step { sent[0] = 0; sent[1] = 0; disturbed = (session[0].node == MOVING) }
  :: sent[0] == HINTS && sent[1] == HINTS && !disturbed -> break
  od;
  assert(session[0].has == session[0].wants);
  assert(merged || session[1].has == session[1].wants)
}
