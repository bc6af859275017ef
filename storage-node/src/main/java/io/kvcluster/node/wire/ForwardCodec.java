package io.kvcluster.node.wire;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.peer.ForwardAnswer;
import io.kvcluster.proto.peer.ForwardRequest;
import io.kvcluster.proto.peer.RecentPromotion;
import io.kvcluster.proto.peer.UnchangedKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes client operations that are forwarded to a replica, and their responses. The deadline is in the
 * peer message header.
 */
public final class ForwardCodec {
    private ForwardCodec() {}

    public static ForwardRequest encode(Command command) {
        ForwardRequest.Builder forward = ForwardRequest.newBuilder();
        if (command.request().receipt() instanceof Transaction.Idempotency receipt
                && !(command instanceof Command.Txn)) {
            forward.setReceiptKey(receipt.key())
                    .setReceiptSequence(receipt.sequence())
                    .setCaller(receipt.caller());
        }
        return switch (command) {
            case Command.Get get -> forward.setGet(RequestCodec.encode(get)).build();
            case Command.Put put -> forward.setPut(RequestCodec.encode(put)).build();
            case Command.Delete delete ->
                forward.setDelete(RequestCodec.encode(delete)).build();
            case Command.Txn txn -> {
                Transaction.Idempotency idempotency = txn.transaction().idempotency();
                Program program = txn.transaction().program();
                if (program != null) {
                    forward.setRedis(RedisCodec.encode(program));
                }
                if (idempotency != null) {
                    forward.setCaller(idempotency.caller())
                            .setFirstAttemptMillis(idempotency.firstAttemptMillis())
                            .setReplayOnly(idempotency.ifNew() == Transaction.IfNew.REFUSE)
                            .setClaimsKey(idempotency.ifNew() == Transaction.IfNew.CLAIM_AND_APPLY);
                }
                for (Transaction.Condition condition : txn.transaction().conditions()) {
                    if (condition instanceof Transaction.IfUnchanged(Key key, long hlc)) {
                        forward.addUnchanged(UnchangedKey.newBuilder()
                                .setKey(RequestCodec.wrap(key.bytes()))
                                .setHlc(hlc));
                    }
                }
                yield forward.setTxn(TxnCodec.encode(txn)).build();
            }
        };
    }

    /**
     * Encodes a command for the Raft leader of its partition, regardless of its consistency level.
     *
     * @param wholeRecord a read returns the whole record
     */
    public static ForwardRequest toLeader(Command command, boolean wholeRecord) {
        ForwardRequest.Builder forward = encode(command).toBuilder().setWholeRecord(wholeRecord);
        switch (command) {
            case Command.Get _ -> forward.getGetBuilder().setConsistency(Consistency.STRONG);
            case Command.Put _ -> forward.getPutBuilder().setConsistency(Consistency.STRONG);
            case Command.Delete _ -> forward.getDeleteBuilder().setConsistency(Consistency.STRONG);
            case Command.Txn _ -> {}
        }
        return forward.build();
    }

    /**
     * Decodes a command and marks it as forwarded. It is validated like a client request, because the peer may run a
     * release with different rules; see {@link #refusal}.
     *
     * @param deadlineNanos deadline on the environment's monotonic clock
     * @throws InvalidRequestException if the operation is invalid
     */
    public static Command decode(ForwardRequest forward, long deadlineNanos) {
        return switch (forward.getOperationCase()) {
            case GET -> RequestCodec.decode(forward.getGet(), deadlineNanos, true);
            case PUT -> withReceipt(RequestCodec.decode(forward.getPut(), deadlineNanos, true), forward);
            case DELETE -> withReceipt(RequestCodec.decode(forward.getDelete(), deadlineNanos, true), forward);
            case TXN -> {
                Command.Txn txn = withUnchangedKeys(
                        forward.hasRedis()
                                ? TxnCodec.decode(
                                        forward.getTxn(), RedisCodec.decode(forward.getRedis()), deadlineNanos)
                                : TxnCodec.decode(forward.getTxn(), deadlineNanos, true),
                        forward);
                Transaction.Idempotency sent = txn.transaction().idempotency();
                yield sent == null
                        ? txn
                        : new Command.Txn(
                                txn.transaction()
                                        .with(new Transaction.Idempotency(
                                                sent.key(),
                                                sent.sequence(),
                                                forward.getCaller(),
                                                forward.getFirstAttemptMillis(),
                                                ifNew(forward))),
                                txn.request());
            }
            case OPERATION_NOT_SET ->
                throw new InvalidRequest(
                                Reason.INVALID_OPERATION,
                                "operation",
                                "",
                                "get, put, delete or txn",
                                "the forwarded request has no supported operation; it must be get, put, delete or txn")
                        .toException();
        };
    }

    private static Transaction.IfNew ifNew(ForwardRequest forward) {
        if (forward.getReplayOnly()) {
            return Transaction.IfNew.REFUSE;
        }
        return forward.getClaimsKey() ? Transaction.IfNew.CLAIM_AND_APPLY : Transaction.IfNew.APPLY;
    }

    private static Command withReceipt(Command write, ForwardRequest forward) {
        return forward.getReceiptKey().isEmpty()
                ? write
                : write.withRequest(write.request()
                        .withReceipt(new Transaction.Idempotency(
                                forward.getReceiptKey(), forward.getReceiptSequence(), forward.getCaller())));
    }

    private static Command.Txn withUnchangedKeys(Command.Txn command, ForwardRequest forward) {
        if (forward.getUnchangedCount() == 0) {
            return command;
        }
        Transaction txn = command.transaction();
        List<Transaction.Condition> conditions = new ArrayList<>(txn.conditions());
        forward.getUnchangedList()
                .forEach(each -> conditions.add(new Transaction.IfUnchanged(
                        RequestRules.key(each.getKey().toByteArray()), each.getHlc())));
        return new Command.Txn(new Transaction(conditions, txn.operations(), txn.idempotency()), command.request());
    }

    /** Returns the outcome for a request that {@link #decode(ForwardRequest, long)} rejected. */
    public static Outcome refusal(InvalidRequestException refused) {
        return new Outcome.NotApplied(
                refused.error().reason(), false, refused.error().message());
    }

    public static ForwardAnswer encode(Outcome outcome) {
        ForwardAnswer.Builder response = ForwardAnswer.newBuilder();
        if (outcome instanceof Outcome.Read read && read.promotion() instanceof Outcome.Promotion promotion) {
            response.setPromotion(RecentPromotion.newBuilder()
                    .setAdoptedHlc(promotion.adoptedHlc())
                    .setHorizonHlc(promotion.horizonHlc()));
        }
        return switch (outcome) {
            case Outcome.Applied applied ->
                response.setWritten(ResponseCodec.encode(applied, 0)).build();
            case Outcome.Committed committed ->
                response.setTxn(TxnCodec.encode(committed, 0)).build();
            case Outcome.Read read ->
                ResponseCodec.newestLiveVersion(read)
                        .map(shown -> response.setGot(ResponseCodec.encode(read, shown, 0)))
                        .orElseGet(() -> response.setFailure(ResponseCodec.notFound(read, 0)))
                        .build();
            case Outcome.NotApplied refused ->
                response.setFailure(ResponseCodec.encode(refused)).build();
            case Outcome.Unknown unknown ->
                response.setFailure(ResponseCodec.encode(unknown)).build();
        };
    }

    /**
     * Decodes a response. An unrecognized type yields an unknown outcome, because the operation may have been applied.
     */
    public static Outcome decode(ForwardAnswer response) {
        Outcome outcome = switch (response.getOutcomeCase()) {
            case GOT -> ResponseCodec.decode(response.getGot());
            case WRITTEN -> ResponseCodec.decode(response.getWritten());
            case TXN -> TxnCodec.decode(response.getTxn());
            case FAILURE -> ResponseCodec.decode(response.getFailure());
            case OUTCOME_NOT_SET ->
                new Outcome.Unknown(
                        Reason.INTERNAL, "the coordinator sent a response type that this node does not support");
        };
        RecentPromotion promotion = response.getPromotion();
        return response.hasPromotion() && outcome instanceof Outcome.Read read
                ? read.with(new Outcome.Promotion(promotion.getAdoptedHlc(), promotion.getHorizonHlc()))
                : outcome;
    }
}
