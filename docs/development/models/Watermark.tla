----------------------------- MODULE Watermark -----------------------------
(* Checks that a replica may discard records that arrive below its watermark
   (ADR 17). There is one write and no delete. C was removed from the partition
   while unreachable, and may be the only store with the write. The replicas
   are A, B and D. N = 3, R = W = 2. *)
EXTENDS Naturals, FiniteSets
CONSTANTS A, B, C, D, Rules
VARIABLES has, took, given, prom, open, ex, mark, shown
vars == <<has, took, given, prom, open, ex, mark, shown>>
Members == {A, B, D}
Pairs   == {p \in SUBSET Members : Cardinality(p) = 2}
On(r)   == r \in Rules
Left    == C \notin has                 \* C has nothing left to drain
Init == /\ has \in {{}, {C}}
        /\ took = {} /\ given = {} /\ prom = {} /\ open = {} /\ ex = {} /\ mark = {} /\ shown = FALSE
Taken(S) == S \ mark                    \* the stores of S that accept the record; the others treat it as collected

Write(n) ==                             \* the client's request reaches n after any delay
  /\ n \notin took /\ n \notin (IF On("promise") THEN prom ELSE mark)
  /\ took' = took \cup {n} /\ has' = has \cup {n} /\ UNCHANGED <<given, prom, open, ex, mark, shown>>
Ack == /\ Cardinality(took) >= 2 /\ shown' = TRUE
       /\ UNCHANGED <<has, took, given, prom, open, ex, mark>>
Hint(n) == /\ took # {} /\ has' = has \cup Taken({n})
           /\ UNCHANGED <<took, given, prom, open, ex, mark, shown>>
Read(p) ==                              \* a quorum read returns the write after a write-back
  /\ p \cap has # {} /\ has' = has \cup Taken(p) /\ shown' = TRUE
  /\ UNCHANGED <<took, given, prom, open, ex, mark>>
HandOver(n) ==                          \* C drains to a write quorum, then deletes its record
  /\ ~Left /\ n \notin given /\ given' = given \cup {n}
  /\ has' = (has \cup Taken({n})) \ (IF Cardinality(given') >= 2 THEN {C} ELSE {})
  /\ UNCHANGED <<took, prom, open, ex, mark, shown>>
Begin(p) ==                             \* both promise an HLC timestamp above the write, then compare replicas
  /\ \A o \in open : o.p # p
  /\ prom' = prom \cup p /\ open' = open \cup {[p |-> p, left |-> Left]}
  /\ has' = IF p \cap has = {} THEN has ELSE has \cup Taken(p)
  /\ UNCHANGED <<took, given, ex, mark, shown>>
End(o) == /\ open' = open \ {o}
          /\ ex' = IF On("waitLeaver") => (IF On("asBegun") THEN o.left ELSE Left) THEN ex \cup {o.p} ELSE ex
          /\ UNCHANGED <<has, took, given, prom, mark, shown>>
Rise(n) == /\ (IF On("allPairs") THEN Pairs ELSE {p \in Pairs : n \in p}) \subseteq ex
           /\ mark' = mark \cup {n} /\ UNCHANGED <<has, took, given, prom, open, ex, shown>>
Next == Ack \/ (\E n \in Members : Write(n) \/ Hint(n) \/ HandOver(n) \/ Rise(n))
            \/ (\E p \in Pairs : Read(p) \/ Begin(p)) \/ (\E o \in open : End(o))
Spec == Init /\ [][Next]_vars
(* Every later quorum read finds a write that was acknowledged or returned. *)
NoLoss  == shown => \A p \in Pairs : p \cap has # {}
Vacuous == ~(shown /\ mark = Members /\ took # {})
=============================================================================
