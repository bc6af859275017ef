------------------------------- MODULE Votes -------------------------------
(* Elections after data loss (ADR 30, rule 2), as one replica sees them. A voter
   set is TRUE if each of its elections needs the vote of that replica. A
   membership is a sequence of one set, or of two while the partition moves. *)
EXTENDS Naturals, Sequences
CONSTANTS A, B, C, MaxEpoch, Rules
VARIABLES rings,     \* rings[e]: the membership of epoch e
          recovered, \* the epochs of forced recoveries
          ep,        \* the epoch of the replica's durable term
          since,     \* it claims that every election from this epoch on needed it; 0 for no claim
          led,       \* epochs that had a leader
          voted      \* epochs in which the replica voted for the leader
vars  == <<rings, recovered, ep, since, led, voted>>
On(r) == r \in Rules
cur   == Len(rings)
Some(e)  == \E i \in DOMAIN rings[e] : rings[e][i]
Every(e) == \A i \in DOMAIN rings[e] : rings[e][i]

Init == /\ rings \in {<< <<set>> >> : set \in BOOLEAN}
        /\ recovered = {} /\ ep = 0 /\ since = 0 /\ led = {} /\ voted = {}

Publish(members) == cur < MaxEpoch /\ rings' = Append(rings, members) /\ UNCHANGED <<ep, since, led, voted>>
Moving   == Len(rings[cur]) = 2
Keep     == Publish(rings[cur]) \* for example, a change of the learners
Begin    == ~Moving /\ \E target \in BOOLEAN : Publish(<<rings[cur][1], target>>)
Complete == Moving /\ (On("commitFirst") => cur \in led) /\ Publish(<<rings[cur][2]>>)
RollBack == Moving /\ Publish(<<rings[cur][1]>>)
Recover  == recovered' = recovered \cup {cur + 1} /\ \E set \in BOOLEAN : Publish(<<set>>)

(* The replica may skip any number of rings. *)
Adopt(e) == /\ e > ep /\ ep' = e
            /\ since' = IF since # 0 /\ (IF On("everySet") THEN Every(e) ELSE Some(e)) THEN since
                        ELSE IF Some(e) THEN e ELSE 0
            /\ UNCHANGED <<rings, recovered, led, voted>>
Elect(e) == /\ e \notin led /\ led' = led \cup {e}
            /\ IF Some(e) THEN ep = e /\ voted' = voted \cup {e} ELSE UNCHANGED voted
            /\ UNCHANGED <<rings, recovered, ep, since>>

Next == \/ (Keep \/ Begin \/ Complete \/ RollBack) /\ UNCHANGED recovered
        \/ Recover
        \/ \E e \in 1 .. cur : Adopt(e) \/ Elect(e)
Spec == Init /\ [][Next]_vars

Claims(e)    == since # 0 /\ e \in since .. ep /\ (On("recovery") => \A r \in recovered : r <= e \/ r > ep)
KnowsLeaders == \A e \in led : Claims(e) => e \in voted
Vacuous      == ~\E e \in voted : Claims(e) /\ e < ep /\ ~Every(e)
=============================================================================
