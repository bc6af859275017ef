------------------------------- MODULE Loops --------------------------------
(* The leader of a log that two partitions share (ADR 67). Each partition has one counter and its own event loop, *)
(* and learns of the log's entries by messages. Two transactions increment both counters, and a third one of them. *)
EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS A, B, C, Rules

Txns == {A, B, C}
Partitions == {1, 2}
Keys(t) == IF t = C THEN {2} ELSE Partitions
On(rule) == rule \in Rules

VARIABLES
  read,      \* the values that each transaction has read, by partition
  holder,    \* the transactions that hold each partition's key; at most one
  log,       \* each entry has its transaction and the new values
  committed,
  known,     \* the last proposed entry that each loop knows
  applied,   \* the last entry that each loop shows to reads
  stored,    \* the last entry whose records each partition has on disk
  compacted
vars == <<read, holder, log, committed, known, applied, stored, compacted>>

Writers(p, upTo) == {i \in 1..upTo : p \in Keys(log[i].txn)}
Value(p, upTo) == IF Writers(p, upTo) = {} THEN 0
                  ELSE log[CHOOSE i \in Writers(p, upTo) : \A j \in Writers(p, upTo) : j <= i].values[p]
Entries(t) == {i \in 1..Len(log) : log[i].txn = t}
MayLock(t, p) == /\ p \in Keys(t) \ DOMAIN read[t]
                 /\ On("ascending") => \A q \in Keys(t) : q < p => q \in DOMAIN read[t]

Init == /\ read = [t \in Txns |-> <<>>] /\ holder = [p \in Partitions |-> {}] /\ log = <<>> /\ committed = 0 /\ compacted = 0
        /\ known = [p \in Partitions |-> 0] /\ applied = [p \in Partitions |-> 0] /\ stored = [p \in Partitions |-> 0]

\* It reads uncommitted entries too, so that conflicting transactions can share a commit.
Lock(t, p) ==
  /\ MayLock(t, p) /\ holder[p] = {}
  /\ holder' = [holder EXCEPT ![p] = {t}]
  /\ read' = [read EXCEPT ![t] = [q \in DOMAIN @ \cup {p} |-> IF q = p THEN Value(p, known[p]) ELSE @[q]]]
  /\ UNCHANGED <<log, committed, known, applied, stored, compacted>>

Propose(t) ==
  /\ DOMAIN read[t] = Keys(t) /\ Entries(t) = {}
  /\ log' = Append(log, [txn |-> t, values |-> [p \in Keys(t) |-> read[t][p] + 1]])
  /\ UNCHANGED <<read, holder, committed, known, applied, stored, compacted>>

Unlock(t, p) ==
  /\ holder[p] = {t}
  /\ \E i \in Entries(t) : On("unlockKnown") => known[p] >= i
  /\ holder' = [holder EXCEPT ![p] = {}]
  /\ UNCHANGED <<read, log, committed, known, applied, stored, compacted>>

Learn(p) == /\ known[p] < Len(log) /\ known' = [known EXCEPT ![p] = @ + 1]
            /\ UNCHANGED <<read, holder, log, committed, applied, stored, compacted>>
Commit == /\ committed < Len(log) /\ committed' = committed + 1
          /\ UNCHANGED <<read, holder, log, known, applied, stored, compacted>>
Apply(p) == /\ applied[p] < committed /\ applied[p] < known[p] /\ applied' = [applied EXCEPT ![p] = @ + 1]
            /\ UNCHANGED <<read, holder, log, committed, known, stored, compacted>>
Store(p) == /\ stored[p] < applied[p] /\ stored' = [stored EXCEPT ![p] = @ + 1]
            /\ UNCHANGED <<read, holder, log, committed, known, applied, compacted>>
Compact ==
  /\ IF On("storedByAll") THEN \A p \in Partitions : stored[p] > compacted ELSE \E p \in Partitions : stored[p] > compacted
  /\ compacted' = compacted + 1
  /\ UNCHANGED <<read, holder, log, committed, known, applied, stored>>

Next == \/ Commit \/ Compact
        \/ \E t \in Txns : Propose(t) \/ \E p \in Partitions : Lock(t, p) \/ Unlock(t, p)
        \/ \E p \in Partitions : Learn(p) \/ Apply(p) \/ Store(p)
Spec == Init /\ [][Next]_vars

NoLostUpdate == \A p \in Partitions : Value(p, Len(log)) = Cardinality(Writers(p, Len(log)))
\* A read that starts now has the commit index as its read index. It must see whatever another loop can already show.
Atomic == \A p, q \in Partitions : (On("readWaits") => applied[p] >= committed) => Value(p, applied[p]) >= Value(p, applied[q])
\* After a crash, a partition has its records and the entries that were not compacted.
NoLoss == \A p \in Partitions : Writers(p, compacted) \subseteq 1..stored[p]
NoDeadlock == ~\E t, u \in Txns : t # u /\ holder[1] = {t} /\ holder[2] = {u} /\ MayLock(t, 2) /\ MayLock(u, 1)
Vacuous == ~(compacted = Cardinality(Txns))
=============================================================================
