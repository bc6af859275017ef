------------------------------ MODULE Recovery ------------------------------
(* Forced recovery (ADR 29). Ring 1 is the old ring, ring 2 excludes the lost
   stores, and ring 3 ends the rebuild onto the replacement D. Any message may
   be delayed or lost, so an excluded store can stay on ring 1 for ever.

   Part "records": one key on A, B and C, of which one or two are excluded.
   Part "election": A, B and C are the surviving voters of a Raft group whose
   excluded leader is still running.                                        *)
EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS A, B, C, D, Part, Rules
VARIABLES ring,    \* the newest ring
          ep,      \* ep[n]: the ring that n has adopted
          out,     \* the excluded stores
          joined,  \* stores that joined after the recovery
          has,     \* has[n]: the writes that n holds
          next,    \* the number of the next write
          held,    \* writes that a survivor held when it adopted ring 2
          copied,  \* survivors from which D has copied
          deleted, \* the key is deleted, and its tombstone has been collected
          outside, \* rings under which excluded stores accepted a write after the recovery
          log, vote
records == <<joined, has, next, held, copied, deleted, outside>>
vars    == <<ring, ep, out, records, log, vote>>
On(r)     == r \in Rules
Old       == {A, B, C}
Stores    == Old \cup {D}
Survivors == Old \ out
Members   == Survivors \cup joined
Knows(n)  == ep[n] >= 2

(* The old leader's log, all of it committed. An entry is its term. A survivor
   has any prefix of it, or a longer, uncommitted tail from an earlier term. *)
Committed == <<1, 2, 2>>
Prefix(i) == SubSeq(Committed, 1, i)
Logs      == {Prefix(i) : i \in 0 .. 3} \cup {<<1, 1>>, <<1, 1, 1, 1>>}

Init == /\ ring = 1 /\ ep = [n \in Stores |-> 1] /\ joined = {}
        /\ out \in IF Part = "records" THEN {{C}, {B, C}} ELSE {{}}
        /\ has = [n \in Stores |-> {}] /\ next = 1 /\ held = {} /\ copied = {}
        /\ deleted = FALSE /\ outside = {}
        /\ log \in IF Part = "election" THEN [Old -> Logs] ELSE {[n \in Old |-> <<>>]}
        /\ vote = [n \in Old |-> {}]

Recover  == ring = 1 /\ ring' = 2 /\ UNCHANGED <<ep, out, records, log, vote>>
Adopt(n) == /\ ep[n] < ring /\ ep' = [ep EXCEPT ![n] = ring]
            /\ held' = IF n \in Survivors /\ ~Knows(n) THEN held \cup has[n] ELSE held
            /\ UNCHANGED <<ring, out, joined, has, next, copied, deleted, outside, log, vote>>

\* ---- records
(* A write under ring 1 reaches its coordinator; Send spreads it. This covers every write quorum. *)
Write(n) == /\ next <= 2 /\ n \in Old
            /\ Knows(n) => n \in out /\ ~On("stopServing")
            /\ has' = [has EXCEPT ![n] = @ \cup {next}] /\ next' = next + 1
            /\ outside' = IF n \in out /\ ring >= 2 THEN outside \cup {ep[n]} ELSE outside
            /\ UNCHANGED <<ring, ep, out, joined, held, copied, deleted, log, vote>>
(* Replication, a hint, anti-entropy repair or a drain. A receiver with an older ring first adopts the sender's. *)
Send(n, m) ==
  /\ n # m /\ m \in Old \cup joined /\ ep[m] >= ep[n]
  /\ On("epochFence") => ep[m] = ep[n]
  /\ On("refuse") /\ Knows(m) => n \notin out \/ n \in joined
  /\ On("mute") /\ Knows(n) => n \notin out \/ n \in joined
  /\ has' = [has EXCEPT ![m] = @ \cup has[n]]
  /\ copied' = IF m = D /\ n \in Survivors /\ Knows(n) THEN copied \cup {n} ELSE copied
  /\ UNCHANGED <<ring, ep, out, joined, next, held, deleted, outside, log, vote>>
Join(n) == /\ Knows(n) /\ n \notin Members /\ (On("neverJoin") => n \notin out)
           /\ joined' = joined \cup {n}
           /\ UNCHANGED <<ring, ep, out, has, next, held, copied, deleted, outside, log, vote>>
Finish == /\ ring = 2 /\ \A n \in Survivors : Knows(n)
          /\ IF On("copyAll") THEN copied = Survivors ELSE copied # {}
          /\ ring' = 3 /\ UNCHANGED <<ep, out, records, log, vote>>
(* The worst case for a resurrection: every member has applied a delete and collected its tombstone. *)
Delete == /\ ring = 3 /\ ~deleted /\ \A n \in Members : ep[n] = 3
          /\ deleted' = TRUE /\ has' = [n \in Stores |-> IF n \in Members THEN {} ELSE has[n]]
          /\ UNCHANGED <<ring, ep, out, joined, next, held, copied, outside, log, vote>>

\* ---- election
Holds(n, i) == Len(log[n]) >= i /\ SubSeq(log[n], 1, i) = Prefix(i)
Term(n)     == IF log[n] = <<>> THEN 0 ELSE log[n][Len(log[n])]
AtLeast(c, n) == IF On("lastTerm") /\ Term(c) # Term(n) THEN Term(c) > Term(n) ELSE Len(log[c]) >= Len(log[n])
OldLeader(n) == /\ On("epochFence") \/ On("refuse") => ~Knows(n)
                /\ \E i \in 1 .. 3 : ~Holds(n, i) /\ log' = [log EXCEPT ![n] = Prefix(i)]
                /\ UNCHANGED <<ring, ep, out, records, vote>>
Vote(n, c) == /\ Knows(n) /\ Knows(c) /\ vote[n] = {} /\ (On("compare") => AtLeast(c, n))
              /\ vote' = [vote EXCEPT ![n] = {c}] /\ UNCHANGED <<ring, ep, out, records, log>>
Elected(c) == Cardinality({n \in Old : vote[n] = {c}}) >= (IF On("unanimous") THEN 3 ELSE 2)

Next == \/ Recover
        \/ Part = "records" /\ \/ Finish \/ Delete
                               \/ \E n \in Stores : Adopt(n) \/ Write(n) \/ Join(n) \/ \E m \in Stores : Send(n, m)
        \/ Part = "election" /\ \E n \in Old : Adopt(n) \/ OldLeader(n) \/ \E c \in Old : Vote(n, c)
Spec == Init /\ [][Next]_vars

(* The replacement has every write that a survivor held. *)
NoLoss    == ring = 3 /\ ~deleted => held \subseteq has[D]
(* Once all survivors have ring 2, the cluster holds nothing else from under ring 1. *)
Sealed    == (\A n \in Survivors : Knows(n)) => \A n \in Members : has[n] \subseteq held
NoRevival == deleted => \A n \in Members : has[n] = {}
(* A store that has learned of its exclusion accepts no write. *)
Stopped   == outside \subseteq {1}
(* The new leader has every committed entry that any survivor holds. *)
BestLog   == \A c \in Old : Elected(c) => \A n \in Old, i \in 1 .. 3 : Holds(n, i) => Holds(c, i)
(* NOT guaranteed: excluded stores that learn no new ring keep accepting writes. *)
NoSplit   == outside = {}
Vacuous   == IF Part = "records" THEN ~(deleted /\ held # {} /\ \A n \in out : Knows(n) /\ has[n] \ held # {})
             ELSE ~\E c \in Old : Elected(c) /\ \E n \in Old : log[n] # log[c]
=============================================================================
