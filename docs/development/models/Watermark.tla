----------------------------- MODULE Watermark -----------------------------
(* May a replica drop what arrives below the watermark (ADR 17)? One write,
   no delete. C left the partition while it was cut off; A, B, D are its
   replicas now, N = 3, R = W = 2. C may hold the write, and nobody else.   *)
EXTENDS Naturals, FiniteSets
CONSTANTS A, B, C, D, Rules
VARIABLES has, took, given, prom, open, ex, mark, shown
vars == <<has, took, given, prom, open, ex, mark, shown>>
Members == {A, B, D}
Pairs   == {p \in SUBSET Members : Cardinality(p) = 2}
On(r)   == r \in Rules
Left    == C \notin has                 \* C has nothing to hand over
Init == /\ has \in {{}, {C}}
        /\ took = {} /\ given = {} /\ prom = {} /\ open = {} /\ ex = {} /\ mark = {} /\ shown = FALSE
Taken(S) == S \ mark                    \* of S, who takes what another store holds: the others know it to be deleted

Write(n) ==                             \* the client's request reaches n, however late
  /\ n \notin took /\ n \notin (IF On("promise") THEN prom ELSE mark)
  /\ took' = took \cup {n} /\ has' = has \cup {n} /\ UNCHANGED <<given, prom, open, ex, mark, shown>>
Ack == /\ Cardinality(took) >= 2 /\ shown' = TRUE
       /\ UNCHANGED <<has, took, given, prom, open, ex, mark>>
Hint(n) == /\ took # {} /\ has' = has \cup Taken({n})
           /\ UNCHANGED <<took, given, prom, open, ex, mark, shown>>
Read(p) ==                              \* a quorum read shows it, and writes it back first
  /\ p \cap has # {} /\ has' = has \cup Taken(p) /\ shown' = TRUE
  /\ UNCHANGED <<took, given, prom, open, ex, mark>>
HandOver(n) ==                          \* to as many as a write needs, then C drops it
  /\ ~Left /\ n \notin given /\ given' = given \cup {n}
  /\ has' = (has \cup Taken({n})) \ (IF Cardinality(given') >= 2 THEN {C} ELSE {})
  /\ UNCHANGED <<took, prom, open, ex, mark, shown>>
Begin(p) ==                             \* both promise an HLC above the write, then they compare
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
(* What was acknowledged or shown is found by every quorum read after it. *)
NoLoss  == shown => \A p \in Pairs : p \cap has # {}
Vacuous == ~(shown /\ mark = Members /\ took # {})
=============================================================================
