/**
 * Brings replicas back in sync in the background (ADR 16, ADR 17). All work runs on the core loops in bounded slices
 * and uses the bulk lane.
 * <ol>
 * <li>Hinted handoff: the coordinator logs a write that a replica missed, and delivers it later ({@code HintWriter},
 * {@code HintReplayScheduler}).
 * <li>Anti-entropy repair: two replicas compare Merkle trees, then the keys under the differing leaves, and then
 * transfer the differing records. {@code RepairSession} is the initiator; {@code RepairRequestHandler} responds and
 * keeps no cursor between requests. An interrupted session restarts from the roots and finds the repaired ranges equal.
 * <li>Damage: a suspect replica (one that may have lost data) serves reads again after sessions with enough other
 * replicas ({@code RepairQuorum}). A corrupt record is fetched from the other replicas ({@code CorruptRecordRepair}).
 * On request, a scrub reads all records from disk to find corrupt ones ({@code Scrubber}).
 * <li>Partition moves: a joining replica copies its data through repair sessions ({@code PartitionRepair}). A leaving
 * replica drains its data to the others before deleting it ({@code ReplicaDrain}).
 * <li>Tombstone collection: tombstones at or below the watermark are removed while all replicas are reachable ({@code
 * TombstoneCollection}).
 * </ol>
 *
 * <p>Before a session, each replica <em>promises</em> to reject client writes at or below an HLC timestamp. The
 * completed session <em>covers</em> the lower of the two promises: both replicas have the same data up to it. The
 * <em>watermark</em> is the lowest covered timestamp over all pairs of replicas.
 *
 * <p>{@link io.kvcluster.node.repair.NodeRepair} is the entry point. {@code RepairScheduler} starts the due work on one
 * loop. {@code PartitionRepair} holds the state of one replica ({@code LocalReplicaState}, {@code SessionSchedule} and
 * {@code WatermarkProgress}) and is accessed only on the partition's loop.
 */
@NullMarked
package io.kvcluster.node.repair;

import org.jspecify.annotations.NullMarked;
