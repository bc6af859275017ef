------------------------------ MODULE Handover ------------------------------
(* One partition passes from one Raft log to another, twice, while the same three stores keep it (ADR 67).        *)
(* Epoch 1 is the first ring. Epochs 2 and 4 start a handover, and epochs 3 and 5 end it.                          *)
EXTENDS Naturals, Sequences, FiniteSets, TLC
CONSTANTS A, B, C, Rules, Returns, MaxEpoch, MaxWrites, MaxLost

Stores == {A, B, C}
Sym == Permutations(Stores)
On(rule) == rule \in Rules
Majority(some) == 2 * Cardinality(some) > Cardinality(Stores)

\* The epoch at which the partition came to its log. It is also the epoch of the terms of both logs.
Since(e) == IF e = 1 THEN 1 ELSE e - (e % 2)
Before(e) == IF e < 4 THEN 1 ELSE 2
Handing(e) == e % 2 = 0
LogOf(e) == IF e = 1 THEN "x" ELSE IF e < 4 THEN "y" ELSE IF Returns THEN "x" ELSE "z"
Logs == {LogOf(e) : e \in 1..MaxEpoch}
\* The logs that the ring names for the partition.
Named(e) == {LogOf(e)} \cup (IF Handing(e) THEN {LogOf(Before(e))} ELSE {})
\* If the partition returns to a log, other partitions have kept that log running meanwhile.
Running(e) == Named(e) \cup (IF Returns THEN {"x"} ELSE {})
None == [epoch |-> 0, saw |-> {}]

VARIABLES
  published, \* the epoch of the operator's newest ring
  ring,      \* the epoch that each store has adopted
  log,       \* the committed entries of each log; write 0 is a new leader's empty entry
  proposed,  \* the write that each log may still commit, with the writes that its leader saw
  writes,    \* the number of committed writes
  stored,    \* the last index of each log that each store has stored
  data,      \* the writes in each store's records
  ready,     \* a store has stored all writes from before this epoch
  lost,      \* the number of lost disks
  blind      \* whether a write was committed without having seen all earlier ones
vars == <<published, ring, log, proposed, writes, stored, data, ready, lost, blind>>

TermOf(l) == IF log[l] = <<>> THEN 0 ELSE log[l][Len(log[l])].epoch
WritesOf(l, from) == {log[l][i].write : i \in (from + 1)..Len(log[l])} \ {0}
InTerm(e) == {s \in Stores : Since(ring[s]) = Since(e)}

Init == /\ published = 1 /\ ring = [s \in Stores |-> 1]
        /\ log = [l \in Logs |-> IF l = "x" THEN <<[epoch |-> 1, write |-> 0]>> ELSE <<>>]
        /\ proposed = [l \in Logs |-> None] /\ writes = 0
        /\ stored = [s \in Stores |-> [l \in Logs |-> IF l = "x" THEN 1 ELSE 0]]
        /\ data = [s \in Stores |-> {}] /\ ready = [s \in Stores |-> 1] /\ lost = 0 /\ blind = FALSE

Publish ==
  /\ published < MaxEpoch
  /\ Handing(published) /\ On("proof") => Majority({s \in Stores : ready[s] = published})
  /\ published' = published + 1
  /\ UNCHANGED <<ring, log, proposed, writes, stored, data, ready, lost, blind>>

\* A store may miss any number of rings.
Adopt(s) ==
  /\ ring[s] < published
  /\ ring' = [ring EXCEPT ![s] = published]
  /\ UNCHANGED <<published, log, proposed, writes, stored, data, ready, lost, blind>>

\* The first leader under a ring commits an empty entry. A proposal that was not committed before it never will be.
Elect(s, l) ==
  /\ l \in Running(ring[s]) /\ TermOf(l) < Since(ring[s]) /\ Majority(InTerm(ring[s]))
  /\ log' = [log EXCEPT ![l] = Append(@, [epoch |-> Since(ring[s]), write |-> 0])]
  /\ proposed' = [proposed EXCEPT ![l] = None]
  /\ UNCHANGED <<published, ring, writes, stored, data, ready, lost, blind>>

\* Any store can become the leader, and then has the whole log.
Serves(s) ==
  /\ IF On("ownTerm") THEN TermOf(LogOf(ring[s])) = Since(ring[s]) ELSE TermOf(LogOf(ring[s])) >= Since(ring[s])
  /\ On("leaderWaits") => ready[s] = Since(ring[s])
Sees(s) == data[s] \cup WritesOf(LogOf(ring[s]), stored[s][LogOf(ring[s])])

Propose(s) ==
  /\ Serves(s) /\ writes < MaxWrites
  /\ proposed' = [proposed EXCEPT ![LogOf(ring[s])] = [epoch |-> Since(ring[s]), saw |-> Sees(s)]]
  /\ UNCHANGED <<published, ring, log, writes, stored, data, ready, lost, blind>>

\* This needs no majority in the proposal's term, because the next leader can commit it too.
Commit(l) ==
  /\ proposed[l] # None /\ writes < MaxWrites
  /\ writes' = writes + 1
  /\ log' = [log EXCEPT ![l] = Append(@, [epoch |-> TermOf(l), write |-> writes + 1])]
  /\ blind' = (blind \/ proposed[l].saw # 1..writes)
  /\ proposed' = [proposed EXCEPT ![l] = None]
  /\ UNCHANGED <<published, ring, stored, data, ready, lost>>

Store(s, l) ==
  /\ l \in Running(ring[s]) /\ stored[s][l] < Len(log[l])
  /\ LET entry == log[l][stored[s][l] + 1]
         oldest == IF Handing(ring[s]) THEN Before(ring[s]) ELSE Since(ring[s])
         skipped == entry.write = 0 \/ (On("skipLate") /\ entry.epoch < oldest) IN
       /\ entry.epoch <= ring[s]
       /\ ~skipped /\ On("followerWaits") => ready[s] >= entry.epoch
       /\ data' = IF skipped THEN data ELSE [data EXCEPT ![s] = @ \cup {entry.write}]
  /\ stored' = [stored EXCEPT ![s][l] = @ + 1]
  /\ UNCHANGED <<published, ring, log, proposed, writes, ready, lost, blind>>

\* The previous log's first entry under the new ring follows its last write to the partition.
Finish(s) ==
  LET e == ring[s]
      previous == LogOf(Before(e)) IN
  /\ Handing(e) /\ ready[s] < e
  /\ On("unbroken") => ready[s] = Before(e)
  /\ IF On("closingEntry") THEN stored[s][previous] > 0 /\ log[previous][stored[s][previous]].epoch >= e
                           ELSE stored[s][previous] = Len(log[previous])
  /\ ready' = [ready EXCEPT ![s] = e]
  /\ UNCHANGED <<published, ring, log, proposed, writes, stored, data, lost, blind>>

Copied(s, t) == /\ On("readySource") => ready[t] = Since(ring[s])
                /\ data' = [data EXCEPT ![s] = @ \cup data[t]]
                /\ ready' = [ready EXCEPT ![s] = Since(ring[s])]

\* Anti-entropy repair, for a store that has missed a handover or lost its data.
Repair(s, t) ==
  /\ ready[s] < Since(ring[s]) /\ t \in InTerm(ring[s]) \ {s} /\ Copied(s, t)
  /\ UNCHANGED <<published, ring, log, proposed, writes, stored, lost, blind>>

\* A state transfer skips entries, and copies the records of the log's partitions instead.
Transfer(s, t, l) ==
  /\ t \in InTerm(ring[s]) /\ l \in Running(ring[s]) \cap Running(ring[t]) /\ stored[t][l] > stored[s][l]
  /\ stored' = [stored EXCEPT ![s][l] = stored[t][l]]
  /\ IF l \in (IF On("transferLeavers") THEN Named(ring[s]) ELSE {LogOf(ring[s])})
       THEN Copied(s, t) ELSE UNCHANGED <<data, ready>>
  /\ UNCHANGED <<published, ring, log, proposed, writes, lost, blind>>

\* The store loses the partition's records, but may keep its position in the logs.
Lose(s) ==
  /\ lost < MaxLost /\ lost' = lost + 1
  /\ data' = [data EXCEPT ![s] = {}]
  /\ ready' = IF On("lossResets") THEN [ready EXCEPT ![s] = 0] ELSE ready
  /\ stored' = [stored EXCEPT ![s] = [l \in Logs |-> IF l \in Named(ring[s]) THEN 0 ELSE @[l]]]
  /\ UNCHANGED <<published, ring, log, proposed, writes, blind>>

Next == \/ Publish
        \/ \E l \in Logs : Commit(l)
        \/ \E s \in Stores : \/ Adopt(s) \/ Propose(s) \/ Finish(s) \/ Lose(s)
                             \/ \E l \in Logs : Elect(s, l) \/ Store(s, l)
                             \/ \E t \in Stores : Repair(s, t) \/ \E l \in Logs : Transfer(s, t, l)
Spec == Init /\ [][Next]_vars

NoLostUpdate == ~blind
\* A read also needs a majority to confirm the leader's term.
NoStaleRead == \A s \in Stores : Serves(s) /\ Majority(InTerm(ring[s])) => Sees(s) = 1..writes
\* Releases, closed times and the change feed assume that a replica has no write without the earlier ones.
InOrder == \A s \in Stores : \A w \in data[s] : 1..w \subseteq data[s]
\* Any majority can serve the partition, or can finish its handover, unless a disk was lost too.
Available ==
  lost = 0 => \A some \in SUBSET Stores :
    Majority(some) => \E s \in some : ready[s] >= (IF Handing(published) THEN Before(published) ELSE Since(published))
Vacuous == ~(published = MaxEpoch /\ writes = MaxWrites /\ \A s \in Stores : ready[s] = Since(MaxEpoch) /\ data[s] = 1..writes)
=============================================================================
