-------------------------------- MODULE Link --------------------------------
(* Extends the watermark of Watermark.tla to two linked clusters that both
   write one key. A version is its timestamp, 1..Top, and the highest wins; 0
   means no record. Watermark.tla checks promises, so here a cluster has one
   clock, writes at the current time, and promises everything up to it. *)
EXTENDS Naturals, FiniteSets, TLC
CONSTANTS East, West,                   \* the replicas of each cluster
          Top, FromWest, Deletes,       \* the versions, those that West writes, and the tombstones
          RepairFrom,                   \* a cluster runs no repair sessions before this time
          Faults, Rules                 \* Faults: the kinds of which one may occur
VARIABLES now,                          \* per cluster: its clock, which is independent of the other's
          floor,                        \* per cluster: its own versions up to here are delivered or superseded
          known,                        \* per cluster: the other cluster's floor, as far as its replicas know
          acked,                        \* per cluster: the highest import that it has acknowledged
          rec, mark,                    \* per replica: its record and its watermark
          phase,                        \* per replica: "member", or while it is suspect, "empty" and then "copied"
          covered, limited,             \* per pair: the coverage of its sessions, without and with the remote floor
          faulted
vars == <<now, floor, known, acked, rec, mark, phase, covered, limited, faulted>>
On(r)      == r \in Rules
Max(S)     == CHOOSE x \in S : \A y \in S : x >= y
Min(S)     == CHOOSE x \in S : \A y \in S : x <= y
Clusters   == {"east", "west"}
Other(c)   == IF c = "east" THEN "west" ELSE "east"
Origin(v)  == IF v \in FromWest THEN "west" ELSE "east"
Of         == [east |-> East, west |-> West]
Replicas   == East \cup West
Sized(S, k) == {q \in SUBSET S : Cardinality(q) = k}
PerCluster(F(_)) == [east |-> F(East), west |-> F(West)]
Pairs      == PerCluster(LAMBDA S : Sized(S, Min({2, Cardinality(S)})))         \* a single replica repairs alone
Majorities == PerCluster(LAMBDA S : Sized(S, Cardinality(S) \div 2 + 1))
AllPairs   == Pairs.east \cup Pairs.west
Sym        == Permutations(East) \cup Permutations(West)

Written       == {v \in 1..Top : v <= now[Origin(v)]}
Member(n)     == phase[n] = "member"
Members(S)    == \A n \in S : Member(n)
Newest(S)     == Max({rec[n] : n \in S})
Dropped(n, v) == Member(n) /\ v <= mark[n]                  \* a joining replica ignores the watermark
Merged(n, v)  == IF v > rec[n] /\ ~Dropped(n, v) THEN v ELSE rec[n]
Store(S, v)   == rec' = [n \in Replicas |-> IF n \in S THEN Merged(n, v) ELSE rec[n]]

Init == /\ now = [c \in Clusters |-> 0] /\ floor = now /\ known = now /\ acked = now
        /\ rec = [n \in Replicas |-> 0] /\ mark = rec /\ phase = [n \in Replicas |-> "member"]
        /\ covered = [p \in AllPairs |-> 0] /\ limited = covered /\ faulted = FALSE

Tick(c) ==                              \* the clock advances, and a majority stores the cluster's write of that time
  LET t == now[c] + 1 IN
  /\ t <= Top /\ now' = [now EXCEPT ![c] = t]
  /\ IF Origin(t) = c THEN \E q \in Majorities[c] : Store(q, t) ELSE UNCHANGED rec
  /\ UNCHANGED <<floor, known, acked, mark, phase, covered, limited, faulted>>

(* ---- The link ---- *)
Import(n, m, v) ==                      \* n coordinates an import, which reaches m; repeating it reaches more replicas
  /\ On("coordinator") => Member(n)
  /\ LET result == IF On("mergeFirst") THEN Merged(n, v) ELSE v IN
     /\ Merged(n, result) # rec[n] \/ Merged(m, result) # rec[m]
     /\ Store({n, m}, result)
  /\ UNCHANGED <<now, floor, known, acked, mark, phase, covered, limited, faulted>>
Acknowledge(c, v) ==                    \* a replica also acknowledges a version that it drops
  /\ Origin(v) # c /\ v > acked[c]
  /\ {q \in (IF On("majority") THEN Majorities[c] ELSE Sized(Of[c], 1)) : \A n \in q : rec[n] >= v \/ Dropped(n, v)} # {}
  /\ acked' = [acked EXCEPT ![c] = v]
  /\ UNCHANGED <<now, floor, known, rec, mark, phase, covered, limited, faulted>>
Unsent(c, n) ==                         \* a scan from the floor or the watermark finds a version of c's own
  rec[n] > floor[c] /\ rec[n] > mark[n] /\ rec[n] > acked[Other(c)] /\ Origin(rec[n]) = c
Limited(c, p) ==                        \* without asBegun, a floor also applies to sessions that began before it arrived
  IF On("asBegun") THEN limited[p] ELSE Min({covered[p], known[c]})
(* The floor follows the coverage of a replica whose changes are delivered. The other cluster learns it at once, which is
   the worst case: a delay only keeps its watermark lower. *)
RaiseFloor(c, n) ==
  LET t == Min({IF On("unlimitedFeed") THEN covered[p] ELSE Limited(c, p) : p \in {p \in Pairs[c] : n \in p}}) IN
  /\ t >= floor[c] /\ (On("delivered") => ~Unsent(c, n))
  /\ floor' = [floor EXCEPT ![c] = t] /\ known' = [known EXCEPT ![Other(c)] = Max({@, t})]
  /\ UNCHANGED <<now, acked, rec, mark, phase, covered, limited, faulted>>

(* ---- Repair and collection ---- *)
Session(c, p) ==                        \* one step, because its result depends only on the state at its start
  /\ now[c] >= RepairFrom /\ Members(p) /\ Store(p, Newest(p))
  /\ covered' = [covered EXCEPT ![p] = now[c]]
  /\ limited' = [limited EXCEPT ![p] = Max({@, IF On("remoteFloor") THEN Min({now[c], known[c]}) ELSE now[c]})]
  /\ mark' = [n \in Replicas |-> IF n \in p THEN Max({mark[m] : m \in p}) ELSE mark[n]]
  /\ UNCHANGED <<now, floor, known, acked, phase, faulted>>
Rise(c) ==
  LET t == Min({Limited(c, p) : p \in Pairs[c]} \cup (IF On("hold") THEN {floor[c]} ELSE {})) IN
  /\ \E n \in Of[c] : t > mark[n] /\ mark' = [mark EXCEPT ![n] = t]
  /\ UNCHANGED <<now, floor, known, acked, rec, phase, covered, limited, faulted>>
Collect(c, n) ==
  /\ rec[n] \in Deletes /\ rec[n] <= mark[n] /\ Members(Of[c]) /\ rec' = [rec EXCEPT ![n] = 0]
  /\ UNCHANGED <<now, floor, known, acked, mark, phase, covered, limited, faulted>>
Copy(c, n) ==                           \* the joining replica copies the key, and removes a version that was deleted
  LET inherited == Max({mark[m] : m \in Of[c] \ {n}})
      own == IF rec[n] <= inherited THEN 0 ELSE rec[n] IN
  /\ phase[n] = "empty" /\ phase' = [phase EXCEPT ![n] = "copied"]
  /\ rec' = [rec EXCEPT ![n] = Max({own, Newest(Of[c] \ {n})})] /\ mark' = [mark EXCEPT ![n] = inherited]
  /\ UNCHANGED <<now, floor, known, acked, covered, limited, faulted>>
Joined(n) ==                            \* the rest of the partition is copied too
  /\ phase[n] = "copied" /\ phase' = [phase EXCEPT ![n] = "member"]
  /\ UNCHANGED <<now, floor, known, acked, rec, mark, covered, limited, faulted>>

(* ---- Faults ---- *)
Fault(kind, c) ==                       \* both kinds discard the results of the cluster's sessions
  /\ kind \in Faults /\ ~faulted /\ faulted' = TRUE
  /\ covered' = [p \in AllPairs |-> IF p \in Pairs[c] THEN 0 ELSE covered[p]]
  /\ limited' = [p \in AllPairs |-> IF p \in Pairs[c] THEN 0 ELSE limited[p]]
Restart(c) ==                           \* all replicas restart, so the cluster forgets both floors
  /\ Fault("restart", c)
  /\ floor' = [floor EXCEPT ![c] = 0] /\ known' = [known EXCEPT ![c] = IF On("restart") THEN 0 ELSE Top]
  /\ UNCHANGED <<now, acked, rec, mark, phase>>
Replace(c, n) ==                        \* an empty store takes n's place
  /\ Fault("replace", c) /\ Cardinality(Of[c]) >= 3
  /\ phase' = [phase EXCEPT ![n] = "empty"] /\ rec' = [rec EXCEPT ![n] = 0] /\ mark' = [mark EXCEPT ![n] = 0]
  /\ UNCHANGED <<now, floor, known, acked>>

Upkeep(c) == \/ Tick(c) \/ Rise(c) \/ \E p \in Pairs[c] : Session(c, p)
             \/ \E n \in Of[c] : RaiseFloor(c, n) \/ Collect(c, n) \/ Copy(c, n) \/ Joined(n)
(* Any written version may arrive in either cluster at any time. This includes delayed duplicates and echoes. *)
Next == \E c \in Clusters :
          \/ Upkeep(c) \/ Restart(c) \/ \E n \in Of[c] : Replace(c, n)
          \/ \E v \in Written : Acknowledge(c, v) \/ \E n, m \in Of[c] : Import(n, m, v)
Spec == Init /\ [][Next]_vars

(* ---- Properties ---- *)
Done(c)  == Max({acked[c]} \cup {v \in Written : Origin(v) = c})            \* the highest version that c acknowledged
Reads(c) == {Newest(q) : q \in {q \in Majorities[c] : Members(q)}}
(* Every quorum read returns an acknowledged value or a later version, which may be a collected tombstone. *)
NoLoss == \A c \in Clusters : LET done == Done(c) IN
            done \notin Deletes => \A r \in Reads(c) : r >= done \/ (r = 0 /\ \E d \in Deletes \cap Written : d > done)
(* No quorum read returns a value from before an acknowledged delete. *)
NotResurrected == \A c \in Clusters : LET done == Done(c) IN
                    done \in Deletes => \A r \in Reads(c) : r >= done \/ r \in Deletes \cup {0}
(* Only faults and imports that no sender owes can still change the state. *)
Quiescent == /\ \A c \in Clusters : now[c] = Top /\ \A n \in Of[c] : ~Unsent(c, n)
             /\ \A p \in AllPairs : covered[p] = Top
             /\ \A c \in Clusters : ~ENABLED <<Upkeep(c)>>_vars
Agree     == Quiescent => \A n \in Replicas : IF Top \in Deletes THEN rec[n] \in {0, Top} ELSE rec[n] = Top
Collected == Quiescent => \A n \in Replicas : rec[n] \notin Deletes
Vacuous   == ~(Top \in Deletes /\ (\A n \in Replicas : rec[n] = 0 /\ mark[n] = Top) /\ Quiescent)
=============================================================================
