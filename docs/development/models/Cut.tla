-------------------------------- MODULE Cut --------------------------------
(* The barrier of one time T (ADR 65). The first write has a timestamp after T. The second begins after the first *)
(* was acknowledged, on a partition that shares only the store C with it.                                         *)
EXTENDS Naturals, FiniteSets
CONSTANTS A, B, C, D, E, Rules, Raft

First == {A, B, C}
Second == {C, D, E}
Stores == First \cup Second
On(rule) == rule \in Rules
Majority(some, of) == 2 * Cardinality(some \cap of) > Cardinality(of)

VARIABLES
  past,      \* the stores whose clocks have passed T
  spoiled,   \* the stores that know T as spoiled
  moved,     \* the barrier's responses, as <<store, term, leads>>
  complete,
  told,      \* the stores that acknowledged the spoiling to the first write
  confirmed, \* the stores that confirmed T as not spoiled
  voters,    \* the stores in term 2, whose candidate is E. D leads term 1.
  first,     \* "open" or "acked"
  second     \* "open", or "early" if it got a timestamp up to T
vars == <<past, spoiled, moved, complete, told, confirmed, voters, first, second>>

Term(s) == IF s \in voters THEN 2 ELSE 1
Leads(s) == (s = D /\ D \notin voters) \/ (s = E /\ Majority(voters, Second))

Init == /\ past = {A} /\ spoiled = {} /\ moved = {} /\ complete = FALSE /\ told = {} /\ confirmed = {}
        /\ voters = {} /\ first = "open" /\ second = "open"

Respond(s) ==
  /\ ~complete
  /\ past' = past \cup {s}
  /\ moved' = {r \in moved : r[1] # s} \cup {<<s, Term(s), Raft /\ Leads(s)>>}
  /\ UNCHANGED <<spoiled, complete, told, confirmed, voters, first, second>>

Complete ==
  LET stores == {r[1] : r \in moved} IN
  /\ ~complete
  /\ Majority(stores, First)
  /\ On("majorities") => Majority(stores, Second)
  /\ Raft /\ On("leaders") => \E r \in moved : r[3] /\ (On("latestTerm") => \A other \in moved : other[2] <= r[2])
  /\ complete' = TRUE /\ moved' = {}
  /\ UNCHANGED <<past, spoiled, told, confirmed, voters, first, second>>

\* Another node than the one that completes the barrier may spoil T at any time.
Spoil(s) ==
  /\ first = "open"
  /\ past' = past \cup {s} /\ spoiled' = spoiled \cup {s} /\ told' = told \cup {s}
  /\ UNCHANGED <<moved, complete, confirmed, voters, first, second>>

Confirm(s) ==
  /\ On("confirmAfter") => complete
  /\ s \notin spoiled
  /\ past' = past \cup {s} /\ confirmed' = confirmed \cup {s}
  /\ UNCHANGED <<spoiled, moved, complete, told, voters, first, second>>

Restart(s) ==
  /\ past' = IF On("durable") THEN past ELSE past \ {s}
  /\ spoiled' = IF On("restartSpoils") /\ s \in past THEN spoiled \cup {s} ELSE spoiled \ {s}
  /\ UNCHANGED <<moved, complete, told, confirmed, voters, first, second>>

\* A vote carries the voter's clock.
Vote(s) ==
  /\ Raft /\ s \notin voters /\ (s # E => E \in voters) /\ ~Leads(E)
  /\ voters' = voters \cup {s}
  /\ past' = IF s \in past THEN past \cup {E} ELSE past
  /\ UNCHANGED <<spoiled, moved, complete, told, confirmed, first, second>>

Acknowledge ==
  /\ first = "open"
  /\ On("hold") => complete \/ (IF On("spoilMajority") THEN Majority(told, First) ELSE told # {})
  /\ first' = "acked" /\ told' = {}
  /\ UNCHANGED <<past, spoiled, moved, complete, confirmed, voters, second>>

\* A leader uses its own clock, and commits only in the term of a majority. Otherwise a version query meets a majority.
StampEarly ==
  /\ first = "acked"
  /\ IF Raft THEN \E s \in Second \ past : Leads(s) /\ Majority({t \in Second : Term(t) = Term(s)}, Second)
             ELSE Majority(Stores \ past, Second)
  /\ second' = "early"
  /\ UNCHANGED <<past, spoiled, moved, complete, told, confirmed, voters, first>>

Next == \/ \E s \in Stores : Respond(s) \/ Restart(s)
        \/ \E s \in First : Spoil(s) \/ Confirm(s)
        \/ \E s \in Second : Vote(s)
        \/ Complete \/ Acknowledge \/ StampEarly
Spec == Init /\ [][Next]_vars

\* The code also needs confirmations from the second partition, which only makes cuts rarer.
Certified == complete /\ Majority(confirmed, First)

\* A cut at T would have the second write without the first.
Ordered == Certified => second # "early"
Vacuous == ~(Certified /\ first = "acked")
=============================================================================
