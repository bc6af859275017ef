package io.kvcluster.e2e.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The results page that all targets share. A run replaces only the section of its own target. */
final class ChaosPage {
    private static final String INTRODUCTION = """
            # Chaos on real processes

            `make chaos` has two parts: a main run with concurrent faults on one cluster, and recovery drills on five small clusters.
            A check that did not run is reported as "not checked".

            ## Method

            ### Main run

            Clients send operations continuously, and record each one before sending it. Three kinds of disruption run concurrently:

            - **Node faults** affect one node at a time, or one zone if it holds one replica of each partition. They never affect two replicas of a partition.
            - **Control plane faults** kill the operator every minute and stop the API server.
            - **Changes** repeat in a cycle: 3 to 5 or 6 members, replication factor 3 to 4, other quorums and back, replication factor 3, 3 members, single-leader
              mode and back, mixed pod templates while the operator is stopped, a rolling restart and a lost disk.

            The checkers in module `history` then validate the histories. They share no code with the store, and must first reject a set of known-bad
            histories. The final contents of the replicas count as the reads of one more client.

            In the table of faults, a pair is the median and the maximum, in seconds unless the column names another unit. The cluster is polled every 0.2 s.
            While the API server is stopped, finding a pod can take up to 3 s longer.

            | column | meaning |
            |---|---|
            | errors | For a node fault, the failed operations that were in flight during it or completed within 5 s after it, until the next one. Otherwise, the failures that no node fault explains. |
            | duration | For a change, the time from the spec edit until members, replication factor and quorums match and no partition is moving. |
            | first success | From the start of the fault to the first success on a hot key whose first replica is the faulty node. |
            | recovered | From the end of the fault until every member serves and sees every other, or until the operator works. |
            | replicas equal | From the end of the fault until every replica has all writes that were acknowledged during it. |

            ### Configuration

            The pods of the main run have a 512Mi memory limit, require TLS and tokens, and archive to S3. They warm up after each start, and a member counts as
            serving only once it is ready. By default, the zones' members have 1, 3 and 8 event loops.
            With fewer than four cores, they have 1, 2 and 3, and the clients offer 35% of the load.
            Two groups of clients, at `quorum` and `strong`, write incompressible values from 0 bytes to 1 MiB, and every read verifies every byte.

            A pod may restart once for each time that the suite killed its process or its machine. Any further restart is a violation, and so is an OOM kill or
            an `OutOfMemoryError` in a node's log.

            ### Backup and link

            After the clients have stopped and the archive has caught up, its latest recovery point is restored into a new cluster with one 512Mi member. That
            cluster must have exactly the keys, values, versions and expiry times of the store. With `LINK=1`, the store also replicates asynchronously to a
            one-member secondary throughout the run, which must reach the same state. No fault targets the secondary, but it shares the faults of its machine.

            ### Availability

            "While a minority is faulty" covers the operations that overlap a node fault, a lost disk or a rolling restart, from the start of the fault until
            every member serves and sees every other again. Time without a faulty node is excluded, and so is time with two concurrent faults.

            An operation succeeds if the Java client returns a result within its 5 s timeout, including its own retries. A compare-and-set whose condition
            does not hold is a success. A write with an unknown outcome is a failure. Each client has one operation in flight, so a client that waits for a
            timeout counts one failure, and sends the operations that it missed afterwards. A missed goal is reported but does not fail the run.

            The levels "with retries" resend unknown writes: at `strong` with an idempotency key, and at `eventual` at least once. `-De2e.chaos.load` does not scale
            their load; `-De2e.chaos.retriedLoad` does, as a percentage.

            ### Unknown outcomes

            A node fault other than a graceful pod deletion explains an unknown outcome if the write was in flight during the fault, or completed within 5 s
            after it. The target is the pod that the client's error names. Its age is the time from the start of its container until the write was sent.

            ### Transactions

            Four clients run transfers, appends to lists, increments and reads of several keys. Each write is repeated with its idempotency key until its outcome
            is known. The history must have no dependency cycle, every read of all accounts must have the same total, and each increment must count once.

            ### Watches

            Three Java clients list and watch all keys throughout the main run, and each builds a cache only from its events. Two watches stay open and reconnect
            by themselves. The third is closed 7 s after it has caught up, and resumed from its token 2 s later. Two more clients put and delete 2,000 further
            keys at `one`, `eventual`, `quorum` and `strong`, with a TTL of 8 s. Only the watch checks cover those keys, and the operation counts exclude them.

            After the replicas have converged and every TTL has passed, each cache must have exactly the keys, values and versions of the store. A reconnect is one
            automatic attempt after an error. A resume is a watch that caught up again without a list, and a reset is a list after the first one. An expiry is a
            `delete` that has the cached value's version, or whose key no client ever deleted. That count is a lower bound.

            ### Recovery

            The recovery check starts after the main run's replicas have been compared, and in a drill as soon as the fault stops. Within the time limit, every
            member must serve, every key must have its acknowledged value, every key must be read and written at each of `local`, `one`, `eventual`, `quorum`,
            `all` and `strong`, and the status must be `Available=True`. The reported seconds include node restarts and all of these operations.

            The drill clusters use `durability: Periodic` with a 10 s interval. The seed chooses the nodes. Drills need the local target.

            | drill | fault | requirement in addition to the recovery check |
            |---|---|---|
            | power loss | Writes that were not synced are discarded, the process is killed, and the boot ID changes. | No Raft write is lost. A `quorum` write may be lost only if a majority lost power. Concurrent `strong` operations are linearizable. |
            | all disks full | No node can allocate any space. | Every key is readable, and deletes succeed, at every level during the fault. |
            | log damage | One bit is flipped in the Raft entry and in the record of a `strong` write. | No other write is lost, and this one only if every replica is damaged. |
            | quorum change | The quorums change while a member is down. With a single leader, the write quorum drops from 3 to 2. | Writes succeed meanwhile if a majority is up. The change completes when the member returns. |

            The suite's own record of the fault decides how the check treats `Available=False` with reason `RecoveryRequired`:

            | damaged replicas of an acknowledged write | `RecoveryRequired` |
            |---|---|
            | fewer than a write quorum | is a violation |
            | a write quorum, but not all | is allowed; the check forces the recovery, and no write may be lost |
            | all | is required; the check forces the recovery |
            """;

    private final Path file;

    ChaosPage(Path folder) {
        this.file = folder.resolve("chaos.md");
    }

    /** Adds or replaces the target's section, and returns the path of the page. */
    Path write(String target, String section) throws IOException {
        String begin = "<!-- " + target + " -->\n";
        String end = "<!-- end of " + target + " -->\n";
        String whole = Files.exists(file) ? Files.readString(file) : "";
        int from = whole.indexOf("<!-- ");
        String sections = from < 0 ? "" : whole.substring(from);
        String mine = begin + section + end;
        int old = sections.indexOf(begin);
        int oldEnd = sections.indexOf(end);
        String joined = old < 0 || oldEnd < old
                ? sections + (sections.isEmpty() ? "" : "\n") + mine
                : sections.substring(0, old) + mine + sections.substring(oldEnd + end.length());
        Files.writeString(file, INTRODUCTION + "\n" + joined);
        return file;
    }
}
