package io.kvcluster.node;

import io.kvcluster.testing.SourcePatch;
import java.util.function.Supplier;

/** Source patches that each break one safety rule of the node. Other tests show that each of them is detected. */
public enum PlantedFault {
    NONE(SourcePatch.NONE),

    // --- leaderless replication
    READ_BEFORE_FSYNC(patch("replica.KeyChanges", "if (state == null || state.loading) {", "if (true) {")),
    LINK_IS_OLDER(patch("link.Links", ".setImportsReceipts(true)", "")),
    DROP_HINTS(patch("NodeCore", "repair.storeHint(partition, key, record, timestamp, storeId);", "")),
    SHARE_ONE_ACTOR(patch(
            "NodeCore", "new Actor(store.identity().storeId(), store.identity().incarnation())", "new Actor(1, 1)")),
    SHARE_ONE_TIMESTAMP_SUFFIX(patch(
            "replica.TimestampSuffix",
            "public OptionalInt current() {",
            "public OptionalInt current() { if (storeId != null) return OptionalInt.of(0);")),
    USE_UNCORRECTED_CLOCK(patch("NodeCore", "new NodeHlc(time,", "new NodeHlc(environment.clock()::wallMillis,")),
    SKIP_VERSION_QUERY(patch("coordinator.Quorum", "majority, true, true)", "majority, false, true)")
            .and(patch("coordinator.Quorum", "replicas, true, true)", "replicas, false, true)"))),
    SKIP_WRITE_BACK(patch("coordinator.Quorum", "majority, true, true)", "majority, true, false)")
            .and(patch("coordinator.Quorum", "replicas, true, true)", "replicas, true, false)"))),

    // --- partition moves
    ACCEPT_STALE_EPOCH(patch("replica.EpochGate", "epoch < ring.changedEpoch(partition)", "false")),
    WRITE_BACK_TO_SOURCE_ONLY(patch("coordinator.ReplicaSet", "target.durableWriteBackQuorum())", "0)")
            .and(patch("coordinator.ReplicaSet", "target.writeBackQuorum())", "0)"))),
    WRITE_TO_ONE_TARGET(
            patch(
                    "coordinator.ReplicaSet",
                    "return readsTarget() ? new JointQuorum(",
                    "target = new Quorum(target.replicas(), target.reads(), 1, target.versionQuery(), target.writeBack()); return readsTarget() ? new JointQuorum(")),
    FENCE_SOURCE_ONLY(patch(
                    "consensus.KeyPromotion",
                    "|| !localOnly;",
                    "|| (!localOnly && ring.replicas(partition).contains(member));")
            .and(patch("consensus.KeyPromotion", "&& isEnough(chosen, ring.targetNeeds(partition))", ""))),
    REPAIR_SKIPS_FENCED_KEYS(
            patch(
                            "replica.OwnershipRules",
                            "incoming.equals(KeyRecord.EMPTY);",
                            "incoming.equals(KeyRecord.EMPTY) || (meta != null && meta.ownership() == KeyOwnership.FENCED && incoming.ownership() == KeyOwnership.LEADERLESS);")
                    .and(
                            patch(
                                    "replica.RepairWrites",
                                    "Change change = OwnershipRules.guardRepair(incoming, ofOthers(incoming, encoded));",
                                    "if (record.ownership() == KeyOwnership.FENCED) { listener.durable(); return; } Change change = OwnershipRules.guardRepair(incoming, ofOthers(incoming, encoded));"))),

    // --- key ownership
    QUORUMS_WRITE_OWNED_KEYS(patch(
            "replica.PartitionReplica",
            "return OwnershipRules.guardQuorumWrite(",
            "return key != null ? change : OwnershipRules.guardQuorumWrite(")),
    QUORUMS_WRITE_BACK_OWNED_KEYS(patch("replica.PartitionReplica", "if (fromRead) {", "if (false) {")),
    QUORUMS_READ_OWNED_KEYS(patch("coordinator.QuorumRead", "quorums.queried().overlaps()", "false")),
    REPORT_FENCED_WRITE_AS_NOT_APPLIED(patch(
            "coordinator.QuorumWrite",
            "execution.readFromLeader(this::resolveAfterPromotion);",
            "finish(notApplied(Refusal.OWNED));")),
    COLLECT_OWNED_KEYS(patch(
            "replica.KeyScans",
            "Collectable.isCollectableAt(meta, watermark)",
            "Collectable.isDeletedBelow(meta, watermark)")),
    RESPOND_WITHOUT_FENCE(
            patch("consensus.FenceRequests", "copy.fence(key, request.epoch(), leader);", "copy.read(key, leader);")),
    FENCE_TOO_FEW(patch("consensus.KeyPromotion", "set.fence()", "set.fence() - 1")),
    PROMOTE_ACROSS_TERMS(patch("consensus.KeyPromotion", "replica.term().equals(term)", "true")),

    // --- the Raft leader
    IGNORE_UNCOMMITTED_ENTRIES(patch(
            "consensus.LeaderExecutor",
            "LoggedRecord entry = replica.newest(key);",
            "LoggedRecord entry = replica.newestCommitted(key);")),
    ACKNOWLEDGE_BEFORE_COMMIT(patch(
            "consensus.LeaderExecutor",
            "callback.written(record.get()));",
            "callback.written(record.get())); callback.written(record.get());")),
    READ_BEFORE_PROMOTION_COMMITS(patch(
            "consensus.LeaderExecutor",
            "if (latest == null || replica.newestCommitted(key) != null || isStoredAsOwned(key))",
            "if (key != null)")),
    REPORT_MISMATCH_WITHOUT_READ_INDEX(patch(
            "consensus.LeaderExecutor",
            "confirmMismatch(write, condition, callback);",
            "callback.mismatch(version(current));")),

    // --- transactions
    TXN_IGNORES_UNCOMMITTED_ENTRY(
            patch("transaction.LeaderTransaction", "term.log.afterWholeLog(", "term.log.afterReadIndex(")),
    TXN_SKIPS_READ_INDEX(
            patch("transaction.LeaderTransaction", "term.log.afterWholeLog(this,", "term.log.runInAnyTerm(")),
    TXN_RESPONDS_IN_ANY_TERM(patch(
                    "transaction.LeaderTransaction",
                    "onTermEnded() { refused(LeaderRefusal.NOT_THE_LEADER);",
                    "onTermEnded() {")
            .and(patch("consensus.LeaderExecutor", "started != null && started.log().isOpen()", "started != null"))),
    TXN_KEEPS_EXPIRED_VALUE(patch(
            "transaction.KeyLoad",
            "setExpiresAtMillis(latest.expiryMillis())",
            "setExpiresAtMillis(isGone(meta) ? 0 : latest.expiryMillis())")),
    TXN_IGNORES_LOCKS_AT_HOME(
            patch("transaction.KeyLocks", "if (blocked == 0) {", "if (queues.size() >= 0 && blocked >= 0) {")
                    .and(patch("transaction.KeyLocks", "queue.getFirst().grantIfFirst();", ""))),
    READ_IGNORES_LOCK(patch("consensus.LeaderExecutor", "callback.ignoresLocks() ?", "key != null ?")),
    WRITE_IGNORES_LOCK(patch(
            "consensus.LeaderExecutor", "!admitOrQueue(write.key(), callback, retry)", "!acceptOrRefuse(callback)")),
    UNLOCK_BEFORE_FINISH_COMMITS(
            patch("transaction.Participant", "finishing = why == null;", "finishing = why == null; ticket.release();")),
    SERVE_WITHOUT_SLOTS(patch("transaction.Slots", "inUse != null && inUse.isEmpty();", "inUse != null;")),
    LOCK_TIMES_OUT(patch(
            "transaction.Participant", "result.getStatus() == Status.ABORTED", "result.getStatus() != Status.PENDING")),
    LOCK_NEVER_ASKS_HOME(patch("transaction.Participant", "askHome();", "")),
    RESERVATION_NEVER_ENDS(
            patch("transaction.Participant", "reserved && result.getStatus() != Status.PENDING", "result == null")),
    RELEASE_LOCKED_KEY(patch("consensus.LeaderExecutor", "&& term.gate().isFree(key)", "")),
    PROMISE_PASSES_LOCK(
            patch("replica.RaftStateMachine", "Math.min(oldestOccupiedSlot(),", "Math.min(Long.MAX_VALUE,")),
    LOCK_ABSENT_KEY_WITHOUT_RECORD(
            patch("transaction.Participant", "load.meta(key).ownership() != KeyOwnership.OWNED", "key == null")),
    REPORT_UNCOMMITTED_LOCK(patch(
            "transaction.Participant", "term.slots.take(slot);", "term.slots.take(slot); request.respond(locked);")),
    FINISH_UNCOMMITTED_DECISION(patch(
            "transaction.LeaderTransaction",
            "term.slots.take(slot);",
            "term.slots.take(slot); new Commit(effects, slot, decision).committed();")),
    LOAD_UNCOMMITTED_SLOTS(patch("transaction.Slots", "term.log.whenInheritedAreCommitted(", "term.log.run(")),
    REPORT_UNCOMMITTED_FINISH(
            patch("transaction.Participant", "lock.waiting.add(request);", "request.respond(Status.DONE);")),
    REPORT_FINISH_WITHOUT_READ_INDEX(
            patch("transaction.Participant", "term.log.afterReadIndex(request,", "term.log.runInAnyTerm(")),
    REPORT_ABORT_WITHOUT_READ_INDEX(
            patch("transaction.Decisions", "term.log.afterReadIndex(request,", "term.log.runInAnyTerm(")),
    RESPOND_BEFORE_FINISH(
            patch("transaction.LeaderTransaction", "term.decisions.finish(", "respond.run(); term.decisions.finish(")),
    DROP_DECISION_BEFORE_FINISH(patch(
            "transaction.Decisions",
            "unfinished = value.getParticipantsCount();",
            "unfinished = value.getParticipantsCount(); drop();")),
    REPLAY_BEFORE_FINISH(patch("transaction.LeaderTransaction", "end(decision == null);", "end(true);")),
    NEW_LEADER_REPLAYS_BEFORE_FINISH(
            patch("transaction.LeaderTransaction", "decision.addAllLocked(KeyLocks.hashes(receipt.keys));", "")),
    NEW_LEADER_ABORTS_DECISION(patch("transaction.Decisions", "pending.add(value.getAttempt());", "")),
    DECIDE_IN_ANY_TERM(patch("consensus.LeaderExecutor", "ended.log().close(); ended.gate().onTermEnded();", "")
            .and(patch(
                    "consensus.TermLog", "RaftEntry.ofTransaction(term,", "RaftEntry.ofTransaction(replica.term(),"))),
    ABORT_AFTER_PROPOSAL(patch("transaction.LeaderTransaction", "timeout.cancel();", "")
            .and(patch("transaction.LeaderTransaction", "if (phase == Phase.ENDED) { return false; }", ""))),
    VERSION_IGNORES_LOCKS(patch("transaction.LeaderTransaction", "floor = Math.max(floor, timestamp);", "")),
    FINISH_USES_OWN_VERSION(patch("transaction.Participant", "new Dot(version, dot.actor())", "dot")),
    FINISH_ANY_LOCK(patch(
            "transaction.Participant",
            "Lock lock = locks.get(request.step.getAttempt());",
            "Lock lock = locks.values().stream().findFirst().orElse(null);")),
    FINISH_OVERWRITES_LATER_WRITE(patch("transaction.Participant", "meta.greatestHlc() < version", "version > 0")),
    WAIT_FOR_LOCKS_IN_ANY_ORDER(patch("transaction.LeaderTransaction", ".setWait(ordered)", ".setWait(true)")),
    READ_KEYS_IN_ONE_PASS(patch("coordinator.ReadOnlyTransaction", "keys.size() == 1 ||", "passes > 0 ||")),
    WAIT_FOR_SLOT(patch(
            "transaction.Participant", "refused(slot < 0 ? LeaderRefusal.OVERLOADED : LeaderRefusal.CANNOT_SAY);", "")),
    FINISH_NEEDS_DISK_SPACE(
            patch(
                    "transaction.Participant",
                    "term.log.propose(records, version, true,",
                    "term.log.writeObstacle(true, 0) != null ? LeaderRefusal.DISK_FULL : term.log.propose(records, version, true,")),
    IGNORE_UNCOMMITTED_RECEIPT(
            patch(
                    "consensus.TermLog",
                    "return logged.meta();",
                    "return InternalKeys.ALL_RECEIPTS.contains(key) && logged != replica.newestCommitted(key) ? RecordMeta.EMPTY : logged.meta();")),
    ENTRY_OMITS_RECEIPT(patch(
            "transaction.LeaderTransaction",
            "records.put(receipt.key, receipt.record(effects.toReceipt(), dot));",
            "")),
    REFUSAL_SETTLES_UNKNOWN_OUTCOME(patch("coordinator.LeaderRequest", "unsettled = unknown;", "")),
    FAILURE_GETS_NO_RECEIPT(patch(
            "transaction.LeaderTransaction",
            "effects.writes().isEmpty() && receipt == null",
            "effects.writes().isEmpty()")),
    UNREADABLE_RECEIPT_IS_ABSENT(patch(
            "transaction.Receipt",
            "if (earlier == null) {",
            "if (earlier == null && requester != null) { then.accept(null); } else if (earlier == null) {")),
    UNREADABLE_SLOT_IS_EMPTY(patch(
            "transaction.Slots",
            "malformed.getMessage()); return null;",
            "malformed.getMessage()); return TxnSlot.getDefaultInstance();")),
    LIST_INTERNAL_RECORDS(patch("replica.ReplicaStorage", "if (first < 0) {", "if (first < limit) {")),
    ENTRY_KEEPS_SEGMENT_FORMAT(patch("consensus.GroupLogWriter", "format = Math.max(format, entry.format());", "")),
    ARCHIVE_OMITS_ENTRIES(patch("replica.RaftStateMachine", "follower.onRecord(key, record);", "")),
    RESTORE_RECORDS_AFTER_CUT(
            patch("backup.PlanWalk", "cutMillis.getOrDefault(partition, Long.MAX_VALUE)", "Long.MAX_VALUE")),
    MARKER_PASSES_LOCK(patch("transaction.LeaderTerm", "Math.min(now, participant.oldestTimestamp())", "now")),
    STATE_TRANSFER_LEAVES_NO_GAP(patch("backup.Cuts", "roundCounts = false; bases.clear();", "")),
    MARKER_LEAVES_DURABLE_CLOCK(patch("consensus.GroupLogWriter", "clock = Math.max(clock, entry.clock);", "")),
    DRAIN_IGNORES_SLOTS(patch("NodeCore", "writes + unfinished", "writes")),
    SYNCHRONOUS_REPLAY_SKIPS_LINK(patch(
            "coordinator.LeaderRequest",
            "execution.onEvaluated();",
            "if (receipt != Outcome.ReceiptState.REPLAYED) execution.onEvaluated();")),
    SKIP_CLAIM(patch("coordinator.KeyedRequest", "!command.transaction().hasCallersKey()", "nowMillis > 0")),
    REFUSAL_SETTLES_CALLERS_KEY(
            patch("coordinator.KeyedRequest", "return settled ?", "return settled || outcome != null ?")),
    EARLY_REFUSAL_SETTLES_CALLERS_KEY(patch("command.Command", "&& error.retryable()", "&& txn == null")),
    RECEIPT_EXPIRES_BY_WALL_CLOCK(
            patch(
                    "transaction.Receipt",
                    "if (meta.valueBytes() == 0) {",
                    "if (meta.valueBytes() == 0 || term.log.stateMachine().now() - meta.greatestHlc() > io.kvcluster.node.version.Hlc.of(600_000, 0)) {")),
    OUTAGE_COUNTS_FOR_RECEIPTS(patch("transaction.ReceiptExpiry", "&& canServe()", "")),
    IGNORE_FIRST_ATTEMPT(
            patch("transaction.ReceiptExpiry", "return firstAttemptMillis != 0", "return firstAttemptMillis < 0")),
    RECEIPTS_HAVE_NO_QUOTA(patch("transaction.ReceiptQuota", "usedBytes < largeLimitBytes()", "true")),
    RESTRICTION_HIDES_RECEIPT(patch("coordinator.Execution", "!coordinator.mayHaveReceipts() ||", "ring != null ||")),
    DRAIN_OMITS_RECEIPTS(patch("link.Sender", "return link.isPrimary()", "return false")),
    PROMOTION_IGNORES_BUDGET(patch("consensus.PromotionBudget", "spare >= AMPLE_BYTES ||", "key != null ||")),
    FULL_DISK_RETAINS_ENTRIES(patch("consensus.RaftReplica", "compact(Event.LeftBehind.ANY);", "")),
    STATE_TRANSFER_NEEDS_SPACE(patch("replica.RepairWrites", "? SpacePriority.READ_REPAIR", "? SpacePriority.NORMAL")),
    STAMP_ABANDONED_WRITE(patch("replica.KeyChanges", "write.isAbandoned()", "key == null")),
    NEVER_SEAL_EARLY(
            patch("storage.log.Compactor", "if (isWorthSealing(segments, referencedBytes)) {", "if (limit < 0) {")),
    STEPS_ARE_NOT_RELAYED(patch("transaction.TxnRouter", "step.getRelay() &&", "step == null &&")
            .and(patch("peer.PeerNetwork", "&& Relay.mayCarry(", "&& !request.hasTxnStep() && Relay.mayCarry("))),
    FINISH_WITHOUT_LOCK_DROPS_WRITES(
            patch("transaction.Participant", "term.log.ring().recoveryEpoch() != 0", "version < 0")),
    READ_LOCKS_ALL_KEYS(patch("coordinator.ReadOnlyTransaction", "(busy.size() == keys.size()", "(passes > 0")),
    AGES_FOLLOW_THE_HLC(patch("coordinator.HlcAges", "stretch.untilMillis() >= pointMillis", "stretch == null")),
    BACKUP_ACCEPTS_EARLIER_POINT(patch("backup.BackupJob", "arrivedMillis + 1", "0")),
    FIRST_REPLICA_ALWAYS_ARCHIVES(patch("backup.Archiver", "if (up.isEmpty() ||", "if (ring != null ||")),

    // --- cuts
    RESTORE_FROM_ROUNDS(patch("backup.CutBarrier", "ring.level().hasExactCuts()", "false")),
    CUT_LACKS_REPLACED_STATES(patch(
            "feed.ReplacedStates", "history.intervalOf(next.hlc()) != history.intervalOf(state.getHlc())", "false")),
    ARCHIVE_LACKS_DELETED_VALUE(patch("feed.ReplacedStates", "next.mayBeDelete() ||", "")),
    ARCHIVE_LACKS_DELETED_ENTRY(patch("backup.EntryCollector", "record.valueBytes() == 0 ||", "")),
    WRITE_IGNORES_BARRIER(patch("coordinator.Execution", "!coordinator.barrier.isOpen(partition)", "partition < 0")),
    BARRIER_IGNORES_MAJORITIES(patch("backup.BarrierVotes", "(hasMajorities(ring) &&", "(true &&")),
    BARRIER_IGNORES_LEADERS(patch("backup.BarrierVotes", "(!usesRaft() || hasLeaders(ring))", "true")),
    SPOILED_TIME_IS_A_CUT(patch("backup.Cuts", "certificate.spoiledMillis()", "0")),

    // --- the change feed
    DELIVER_RAW_RECORD(
            patch(
                    "coordinator.RecordReader",
                    "coordinator.readRecord(get, RecordRead.including(local, finished));",
                    "done.accept(new ReadRecord(local == null ? KeyRecord.EMPTY : local, 0, node.rings().current().recoveryEpoch()));")),
    DELIVER_UNCOMMITTED_ENTRY(
            patch(
                    "coordinator.RecordReader",
                    "RecordMeta visible =",
                    "var entries = new java.util.HashMap<Key, RecordMeta>(); replica.feed().forEachUnapplied(entries::put); RecordMeta last = entries.get(key); if (last != null) { done.accept(new ReadRecord(new KeyRecord(KeyRecord.EMPTY.ownership(), List.of(io.kvcluster.node.version.Sibling.value(last.greatest().orElseThrow(), new byte[0])), last.context()), 0, ring.recoveryEpoch())); return; } RecordMeta visible =")),
    READ_WITHOUT_REPORTER(patch(
                    "feed.KeyReads",
                    "reporter == null ? anyReplica(partition) : reporter.storeId();",
                    "anyReplica(partition);")
            .and(patch(
                    "feed.KeyReads",
                    "request.setJournalId(reporter.journalId()).setPosition(reporter.position());",
                    ""))),
    READ_OMITS_SLOW_LOCAL_RECORD(
            patch("coordinator.RecordReader", "RecordRead.including(local,", "RecordRead.including(null,")),
    SERVE_REPORT_WITH_EARLIER_READ(
            patch("feed.KeyReads", "isIncluded(report, state.served) ?", "!state.served.isEmpty() ?")),
    READ_KEY_CONCURRENTLY(
            patch("feed.KeyReads", "if (state == null) {", "if (state == null || !state.served.isEmpty()) {")),
    FOLLOW_JOURNAL_BY_TIMESTAMP(
            patch(
                    "feed.journal.LoopJournal",
                    "parked.onChange(append(",
                    "long lastPollMillis = setup.node().clock().wallMillis() - (setup.node().clock().nanos() - lastUsedNanos) / 1_000_000; if (record != null && io.kvcluster.node.version.Hlc.millis(record.greatestHlc()) < lastPollMillis - 100) return; parked.onChange(append(")),
    ADVANCE_CURSOR_BEFORE_DELIVERY(patch(
            "feed.MemberPoller",
            "cursor.busy = true;",
            "cursor.busy = true; cursor.position = changes.getPosition();")),
    TOKEN_HAS_NEWEST_POSITION(patch(
            "feed.Feed",
            "Math.min(position, replica.position)",
            "position == Long.MAX_VALUE ? replica.position : Math.max(position, replica.position)")),
    TOKEN_COVERS_PARTITION_WITHOUT_POSITION(patch(
            "feed.Feed",
            "if (isWorthSaving(replica)) {",
            "included.set(replica.partition.number()); if (isWorthSaving(replica)) {")),
    POLL_NAMES_OLDEST_UNAPPLIED_ENTRY(patch("consensus.PartitionLog", "unapplied.reversed()", "unapplied")),
    POLL_OMITS_UNAPPLIED_ENTRIES(patch("feed.journal.LoopPoll", "!poll.request().getIncludeUnapplied()", "true")),
    REPORT_WITHOUT_WHOLE_LOG(patch("feed.journal.LoopJournal", "&& setup.groups().hasWholeLog(partition)", "")),
    REPORT_WHILE_LOADING_LOG(
            patch("consensus.LoopShares", "log.isWhole() : logs.isDormant(partition)", "log.isWhole() : true")),
    COMPLETE_ROUND_WITHOUT_LEADER(patch(
                    "feed.Rounds",
                    "cursor.confirmedRound == current);",
                    "false); if (++responses > partition.replicas.size() / 2) return true;")
            .and(patch("feed.Rounds", "ListingQuorum quorum =", "int responses = 0; ListingQuorum quorum ="))),
    COMPLETE_ROUND_WITH_UNCONFIRMED_LEADER(
            patch("feed.journal.LoopPoll", "confirmLeadership(slot);", "confirmedLeaders.set(slot);")),
    SCAN_OMITS_UNSTORED_ENTRIES(patch("feed.journal.ScanPage", "(row.inRaftLog() ||", "(!row.inRaftLog() &&")),
    SCAN_OMITS_ENTRIES_BELOW_FLOOR(patch("feed.journal.ScanPage", "(row.inRaftLog() ||", "(")),
    TAKE_POSITION_AFTER_SCAN(patch(
            "feed.PartitionScan", "cursor.position = participant.first()", "cursor.position = participant.page()")),
    TAKE_COVERAGE_AFTER_SCAN(
            patch("feed.PartitionScan", "participant.first().getCoverage()", "participant.page().getCoverage()")),
    IGNORE_WATERMARK_OF_LAST_PAGE(patch(
            "feed.PartitionScan",
            "&& mayHaveMissedDeletes()",
            "&& !participants.getFirst().page().getUpTo().isEmpty() && mayHaveMissedDeletes()")),
    END_SCAN_BEFORE_WITNESS(patch("feed.PartitionScan", "awaitWitness();", "commit();")),
    FEED_SURVIVES_FORCED_RECOVERY(patch(
            "feed.Feed",
            "if (otherRecoveryEpoch > recoveryEpoch) {",
            "otherRecoveryEpoch = recoveryEpoch; if (false) {")),
    TOKEN_SURVIVES_FORCED_RECOVERY(patch("feed.WatchTokens", "body.getRecoveryEpoch() != recoveryEpoch", "false")),

    // --- backup
    CHAIN_SURVIVES_LOST_HISTORY(patch("feed.PartitionScan", "return watermark > partition.floor() ||", "return")),
    CHAIN_IGNORES_COLLECTED_TOMBSTONE(
            patch("feed.KeyReads", "feed.policy().history() == FeedPolicy.History.NEEDS_TOMBSTONES", "false")),
    RESTORE_WHOLE_CHUNK(patch("backup.PlanWalk", "part.point().records()", "Integer.MAX_VALUE")),
    RESTORE_OLD_RECOVERY_POINT(patch(
            "backup.PointSearch", "restorableUntil(millis, millis - rpo, rpo);", "restorableUntil(millis, 0, rpo);")),
    RESTORE_LATER_SNAPSHOT(patch("backup.RecoveryPoint", "snapshot.endMillis() >= beginMillis", "beginMillis < 0")),
    RESTORE_WITHOUT_LOG(patch("backup.PlanWalk", "if (!log.equals(pending.stop())) {", "if (log.isEmpty()) {")),
    RESTORE_ANY_PLAN(patch(
            "backup.Restore", "RestorePlan.sha256(request.getPlan())", "ring.table().getLoading().getPlanSha256()")),
    RESTORE_KEEPS_PROGRESS(patch("backup.Restore", "loaded.clear();", "")),
    IMPORT_IGNORES_CLOCK(
            patch("coordinator.RecordImporter", "!hlc.tryObserve(item.record().greatestHlc())", "hlc.greatest() < 0")),
    IMPORT_IGNORES_FAILURE(
            patch("coordinator.RecordImporter", "if (failure != null) {", "if (failure != null && inFlight < 0) {")),
    LOADING_SERVES_CLIENTS(patch("access.RingGate", "ring != null && ring.isLoading()", "ring == null")),
    WATERMARK_WHILE_LOADING(patch("repair.PartitionRepair", "&& !ring.isLoading()", "")),
    ARCHIVE_WHILE_LOADING(patch("backup.Archiver", " || ring.isLoading()", "")),
    UPLOAD_OVERDUE_OBJECTS(patch("backup.Archiver", "context.queue().isOverdue()", "stopped")),
    UPLOAD_OUT_OF_ORDER(patch(
            "backup.ArchiveQueue", "failure = failed;", "failure = failed; requests.add(requests.removeFirst());")),
    CHUNK_WITH_LATER_CURSOR(patch("backup.Chain", "covered.cursor(),", "position.cursor(),")),
    CHAIN_DROPS_RECORDS(patch("backup.Chain", "long added = records.add(key, record);", "long added = 0;")),
    BACKUP_READS_ONLY_HEADERS(patch("backup.BackupJob", "PlanWalk.records(", "PlanWalk.headers(")),
    RETENTION_IGNORES_WINDOW(patch("backup.Retention", "markWindow();", "")),
    RETENTION_IGNORES_NEWEST_POINT(patch("backup.Retention", "markNewestPoints();", "")),
    RETENTION_IGNORES_MIN_AGE(patch(
            "backup.Retention", "Math.min(windowStartMillis, nowMillis - MIN_AGE.toMillis())", "windowStartMillis")),
    RETENTION_DROPS_EXPIRED_AT_ONCE(patch(
            "backup.Retention",
            "manifest.objects().forEach(",
            "(manifest.expiresMillis() == 0 ? manifest.objects() : List.<Archive.Entry>of()).forEach(")),
    RETENTION_DROPS_NEWEST_BACKUP(patch("backup.Retention", "!manifest.equals(newestIntactManifest)", "true")),
    ROLLBACK_GOES_UNNOTICED(patch("history.StoreHistory", "lostEpoch.get() >= ring.recoveryEpoch()", "false")),
    RETENTION_NEVER_DEFERS(patch("backup.Retention", "report.setDeferred(reason);", "")),
    POLL_REPORTS_RELEASE(patch("feed.journal.LoopPoll", "record.ownership() != KeyOwnership.RELEASED", "true")),
    WATERMARK_IGNORES_HOLD(patch("repair.WatermarkProgress", "Math.min(coveredWithAll(), hold)", "coveredWithAll()")),

    // --- linked clusters
    WATERMARK_IGNORES_SENT_FLOOR(patch("repair.WatermarkProgress", "link.sent(replica.partition())", "Long.MAX_VALUE")),
    SENT_FLOOR_HOLDS_FOR_A_DAY(
            patch(
                    "repair.WatermarkProgress",
                    "link.sent(replica.partition())",
                    "Math.max(link.sent(replica.partition()), replica.now() - (86_400_000L << io.kvcluster.node.version.Hlc.COUNTER_BITS))")),
    SESSION_IGNORES_RECEIVED_FLOOR(
            patch("repair.WatermarkProgress", "pair.covered, Math.min(upTo, importFloor)", "pair.covered, upTo")),
    SINGLE_REPLICA_IGNORES_RECEIVED_FLOOR(patch(
            "repair.WatermarkProgress",
            "singleReplicaCovered, Math.min(upTo, importFloor)",
            "singleReplicaCovered, upTo")),
    INITIATOR_READS_FLOOR_AFTER_SESSION(patch("repair.PartitionRepair", "result.importFloor()", "importFloor()")),
    RESPONDER_READS_FLOOR_AFTER_SESSION(
            patch("repair.PartitionRepair", "pair.peerSessionImportFloor)", "importFloor())")),
    WATCH_IGNORES_RECEIVED_FLOOR(patch("repair.NodeRepair", "local ? progress", "true ? progress")),
    LINK_FEED_WAITS_FOR_RECEIVED_FLOOR(patch("repair.NodeRepair", "local ? progress", "false ? progress")),
    CHECKPOINT_BEFORE_DELIVERY(
            patch("link.SendQueue", "if (batches.isEmpty()) { task.run();", "if (true) { task.run();")),
    INITIAL_COPY_STARTS_AT_WATERMARK(patch("link.Sender", "remoteLoading ? 0", "false ? 0")),
    IMPORT_IGNORES_WATERMARK(
            patch("replica.ImportedRecords", "LateWrites.withoutCovered(incoming, meta, watermark)", "incoming")),
    SUSPECT_REPLICA_COORDINATES_IMPORT(patch("replica.ImportedRecords", "|| state.suspect()", "")),
    LINK_IMPORT_IGNORES_CLOCK(
            patch("link.ImportWrite", "!services.hlc().tryObserve(item.record().greatestHlc())", "false")),
    REPLICA_IGNORES_LINK_ID(patch("coordinator.PeerRequests", "!hasLink(write.getLinkId())", "false")),
    ACCEPT_ANY_LINK(ringPatch("RingLink", "isBound() && !table.getPaused() && linkId.equals(id())", "true")
            .and(patch(
                    "link.Receiver",
                    "String refusal(Ring ring, ImportRequest request) {",
                    "String refusal(Ring ring, ImportRequest request) { if (ring != null) return \"\";"))),
    EXPORT_OWNERSHIP(patch("link.LinkCalls", "record.withOwnership(KeyOwnership.LEADERLESS)", "record")),
    FENCE_IMPORTED_KEY(patch("replica.RaftStateMachine", "gate.imports(key)", "false")),
    OWNERSHIP_CHECK_FINDS_NOTHING(patch("link.OwnershipCheck", "OptionalLong.of(found)", "OptionalLong.of(0)")),
    BIND_BEFORE_ALL_CHECKS(ringPatch("change.LinkChange", "reported.unchecked().isEmpty() &&", "")),
    LATER_RING_MAKES_SECONDARY(ringPatch("LinkRules", "after.isSecondary() && !before.isSecondary()", "false")),
    RING_REBINDS_LINK(ringPatch("LinkRules", "if (before.isBound()", "if (false")),
    RING_CHANGES_LINKED_SETTINGS(ringPatch("LinkRules", "return sameSettings", "return true")),
    IMPORTER_MAY_SKIP_FSYNC(ringPatch("LinkRules", "defaults.getDurability().equals(\"Fsync\")", "true")),
    HANDSHAKE_ACCEPTS_OTHER_CLUSTER(
            patch("link.HandshakeRules", "link.isBound() && !remote.getClusterId().equals(bound)", "false")),
    HANDSHAKE_IGNORES_SETTINGS(patch("link.HandshakeRules", "here.equals(there)", "true")),
    HANDSHAKE_IGNORES_CLOCKS(patch("link.HandshakeRules", "skewMillis <= Limits.MAX_CLOCK_OFFSET_MILLIS", "true")),
    CLUSTERS_SHARE_SUFFIXES(ringPatch("RingLink", "isSecondary() ? MemberIndexes.LINKED_SUFFIXES : 0", "0")),
    REPLICATE_BEFORE_LOCAL_SUCCESS(
            patch(
                            "coordinator.QuorumWrite",
                            "versionAssigned(KeyRecord record, byte[] bytes) {",
                            "versionAssigned(KeyRecord record, byte[] bytes) { execution.onWritten(record);")
                    .and(
                            patch(
                                    "coordinator.Execution",
                                    "ending = Endings.afterReplication(coordinator, command, record, lane.loop, ending);",
                                    "coordinator.link.replicate(command.key(), record, lane.loop, deadlineNanos(), java.util.Objects::isNull);"))),
    SYNCHRONOUS_WRITE_IGNORES_DOWN_LINK(patch("coordinator.Execution", "coordinator.link.refusal(ring)", "null")),
    SYNCHRONOUS_WRITE_FALLS_BACK(
            patch("coordinator.Endings", "next.accept(failure == null ? outcome : failure)", "next.accept(outcome)")),
    DRAIN_WITH_A_QUORUM(patch("link.Sender", "feed.startRound(drainEpoch != 0)", "feed.startRound(false)")),
    DRAIN_BEFORE_MEMBERS_QUIESCE(patch("link.Sender", "= gossip.allQuiesced(ring)", "= ring.isReadOnly()")),
    QUIESCE_WITH_WRITES_IN_FLIGHT(patch("link.Links", "count == 0", "true")),
    SECONDARY_ACCEPTS_WRITES(patch("coordinator.WriteRestrictions", "!multiWriter && link.isSecondary()", "false")),
    MULTI_WRITER_KEY_ALLOWS_STRONG(patch("coordinator.WriteRestrictions", "multiWriter && strong", "false")),

    // --- shared logs
    START_BEFORE_HANDOVER(patch("consensus.GroupRecovery", "host.isHandedOverTo(log)", "ring != null")),
    CLOSE_BEFORE_LAST_ENTRY(patch("consensus.RaftReplica", "&& hasStoredEntryOf(successorEpoch)", "")
            .and(patch(
                    "consensus.RaftReplica",
                    "step(new Event.MembershipChanged(next));",
                    "step(new Event.MembershipChanged(next)); closeIfHandedOver();"))),
    MISSED_HANDOVER_COUNTS(
            patch("consensus.GroupRecovery", "PersistedGroup.afterMissedHandover(", "PersistedGroup.afterHandover(")),
    PREVIOUS_LOG_MISSES_TRANSFER(patch("consensus.LoopShares", "ring.isHandedOver(partition) &&", "false &&")),
    CLOSING_LOG_ASKS_ONLY_LEADER(patch("consensus.RaftReplica", "successorEpoch == 0 ? 0 : wantedIndex()", "0")),
    CLOSED_LOG_IS_NO_SOURCE(patch("consensus.LoopShares", "logs.storedBetweenLogs(partition)", "StoredIndex.NONE")),
    SERVE_WITH_GAP(patch("consensus.PartitionLog", "return servesFrom > 0 || restoring;", "return servesFrom > 0;")),
    RESTART_FORGETS_GAP(patch("consensus.RaftReplica", "state.setGap(gap)", "state.setGap(gap).clearGap()")),
    UNLOCK_BEFORE_ENTRY_IS_KNOWN(patch(
            "transaction.LeaderTransaction", "localLocks.clear(); if (decision != null)", "if (decision != null)")),
    WAIT_FOR_LOCAL_LOCKS_IN_ANY_ORDER(patch(
            "transaction.LeaderTransaction",
            "new LocalLock(keysOf(partition), ordered,",
            "new LocalLock(keysOf(partition), true,")),
    CLOSED_TIME_PASSES_LOCAL_LOCK(patch("consensus.TermLog", "Math.min(upTo, replica.oldestHold())", "upTo")),
    PROMISE_PASSES_LOCAL_LOCK(patch("replica.RaftStateMachine", "unstored.oldestHold()", "Long.MAX_VALUE")),
    READ_BEFORE_LOOP_HAS_APPLIED(
            patch("consensus.LogShare", "submit(() -> reads.await(index,", "submit(() -> reads.await(0 * index,")),
    COMPACT_WHAT_ONE_LOOP_STORED(
            patch("consensus.RaftReplica", "Longs.min(storedByShare)", "Longs.max(storedByShare)")),
    DROP_PROPOSAL_IN_ITS_TERM(patch(
            "consensus.RaftReplica",
            "flushScheduled = false;",
            "flushScheduled = false; if (core.refusal() != null) takeQueued();")),
    CLOSING_LOG_SERVES(patch("consensus.RaftReplica", "closing ? null : leader", "leader")),
    HANDOVER_ENDS_WITHOUT_MAJORITY(
            ringPatch("change.RaftMoveRule", "ring.replicas(partition), enough,", "ring.replicas(partition), 0,")),
    EARLIER_LOG_PROVES_TRANSFER(
            patch("consensus.StateTransferTracker", "copied.logEpoch() == layout.name.epoch()", "true")),
    GAP_CLOSES_TIME(patch("consensus.PartitionLog", "if (!restoring) {", "if (true) {")),
    GAP_IS_A_SOURCE(patch("consensus.LoopShares", "log.isRestoring() ? 0 :", "false ? 0 :")),
    OWN_LOG_SKIPS_ENTRIES(patch("consensus.RaftReplica", "maySkip && layout.name.shared()", "maySkip")),
    ENTRY_HAS_NO_LIMIT(patch("transaction.LeaderTransaction", ".withinEntryLimit(txn, states)", "")),
    LOCK_ENTRY_HAS_NO_LIMIT(patch("transaction.Participant", "> Limits.TXN_ENTRY_BYTES", "< 0")),
    ENTRY_OMITS_CLAIM(patch(
            "transaction.LeaderTransaction", "} else if (Objects.equals(key, claim)) {", "} else if (key == null) {")),
    ENTRY_REPLACES_CLAIM(
            patch("transaction.LeaderTransaction", "claimed = state.getVersion() != 0", "claimed = false")),
    EXPIRED_CLAIM_IS_NEW(
            patch("transaction.KeyLoad", "state.setClaimHorizon(term.expiry.horizon());", "state.setClaimHorizon(0);")),

    // --- reverts of earlier fixes
    MOVE_IGNORES_INCOMPLETE_REPLICA(patch(
            "consensus.RaftReplica",
            "return !isComplete() || (core.last().index() > 0",
            "return (core.last().index() > 0")),
    PROMOTE_ABSENT_KEY_WITHOUT_TIMESTAMP(patch(
                    "consensus.LeaderExecutor", "return merged.siblings().isEmpty()", "return false")
            .and(patch("replica.LateWrites", "return held == null || held.siblings().isEmpty();", "return true;"))),
    KEEP_DELETED_VALUE_BEHIND_FENCE(patch(
            "replica.RepairWrites",
            "meta.digest() != digest)",
            "meta.digest() != digest || !OwnershipRules.isLeaderless(meta))")),
    ACKNOWLEDGE_COVERED_WRITE(
            patch("coordinator.QuorumWrite", "known.highestOf(dot.actor()) == dot.hlc()", "known.covers(dot)")),
    RETRY_WRITE_THAT_HAS_SPREAD(patch("coordinator.QuorumWrite", "(mayHaveSpread() &&", "(resent &&")),
    RETRY_COLLECTED_WRITE(patch("consensus.LeaderExecutor", "replica.stateMachine().repairedUpTo()", "0")),
    SALVAGE_TRUSTS_MISSED_WRITE(patch("replica.Salvage", "meta.ownership() != KeyOwnership.OWNED", "true")),
    KEEP_RESURRECTED_RAFT_RECORD(patch("replica.LateWrites", "!mayBeResurrected", "true")),
    REFUSE_WRITE_THAT_A_REPLICA_HOLDS(
            patch("coordinator.QuorumWrite", "execution.replaceRefusalWith(unknownAfterPromotion());", "")),
    END_PAUSED_LINK_FEED(patch("feed.LoopFeeds", "&& !feed.policy().finishesScans()", "")),
    LEAVE_DORMANT_REPLICAS_ASLEEP(patch("consensus.RaftReplica", "wakeDormantReplicas();", ""));

    @SuppressWarnings("ImmutableEnumChecker") // SourcePatch is immutable
    private final SourcePatch patch;

    PlantedFault(SourcePatch patch) {
        this.patch = patch;
    }

    /** Runs the task with the fault planted in every node of this JVM. */
    public <T> T apply(Supplier<T> task) {
        return patch.apply(task);
    }

    /** See {@link SourcePatch#checkText}. */
    void checkText() {
        patch.checkText();
    }

    private static SourcePatch ringPatch(String className, String original, String replacement) {
        return SourcePatch.replacing("io.kvcluster.ring." + className, original, replacement);
    }

    private static SourcePatch patch(String className, String original, String replacement) {
        return SourcePatch.replacing("io.kvcluster.node." + className, original, replacement);
    }
}
