package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.wire.TxnCodec;
import io.kvcluster.proto.txn.TxnClaim;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Converts between the forms of one request. They differ in the order of the items with different keys, in the quotes of
 * the idempotency key, and in whether the caller has an identity.
 */
public final class RequestForm {
    private static final Comparator<Transaction.Condition> CONDITIONS = Comparator.comparing(Transaction.Condition::key)
            .thenComparingInt(condition -> switch (condition) {
                case Transaction.IfVersion _ -> 0;
                case Transaction.IfExists _ -> 1;
                case Transaction.IfValue _ -> 2;
                case Transaction.IfUnchanged _ -> 3;
            });

    private final Transaction sorted;
    private final Transaction.Idempotency request;
    private final TxnClaim claim;

    public RequestForm(Transaction txn) {
        List<Integer> conditionOrder = order(txn.conditions(), CONDITIONS);
        List<Integer> operationOrder = order(txn.operations(), Comparator.comparing(Transaction.Operation::key));
        this.request = Objects.requireNonNull(txn.idempotency());
        this.sorted = new Transaction(sort(txn.conditions(), conditionOrder), sort(txn.operations(), operationOrder));
        this.claim = TxnClaim.newBuilder()
                .setCaller(request.caller())
                .setRequestHash(TxnCodec.hash(sorted))
                .setQuotedKey(request.key().equals(request.name()) ? "" : request.key())
                .addAllConditionOrder(conditionOrder)
                .addAllOperationOrder(operationOrder)
                .build();
    }

    /** For each item, its position after a stable sort. The operations of one key thus keep their order. */
    private static <T> List<Integer> order(List<T> items, Comparator<T> comparator) {
        List<Integer> indexes = IntStream.range(0, items.size())
                .boxed()
                .sorted(Comparator.comparing(items::get, comparator))
                .toList();
        return sort(IntStream.range(0, items.size()).boxed().toList(), indexes);
    }

    private static <T> List<T> sort(List<T> items, List<Integer> order) {
        List<T> sorted = new ArrayList<>(items);
        for (int i = 0; i < items.size(); i++) {
            sorted.set(order.get(i), items.get(i));
        }
        return Collections.unmodifiableList(sorted);
    }

    private static <T> List<T> unsort(List<T> sorted, List<Integer> order) {
        return order.stream().map(sorted::get).toList();
    }

    public TxnClaim claim() {
        return claim;
    }

    boolean isSameRequest(TxnClaim other) {
        return other.getRequestHash().equals(claim.getRequestHash());
    }

    /** Returns the same request in another form. */
    Transaction as(TxnClaim other) {
        return new Transaction(
                unsort(sorted.conditions(), other.getConditionOrderList()),
                unsort(sorted.operations(), other.getOperationOrderList()),
                request.as(other.getQuotedKey().isEmpty() ? request.name() : other.getQuotedKey(), other.getCaller()));
    }

    /** Returns the outcome of the other form as that of this one. */
    Outcome outcomeOf(TxnClaim other, Outcome outcome) {
        if (outcome instanceof Outcome.Committed done) {
            List<Transaction.Result> results =
                    unsort(sort(done.results(), other.getOperationOrderList()), claim.getOperationOrderList());
            return new Outcome.Committed(done.version(), results, done.servedBy(), done.replayed());
        }
        if (!(outcome instanceof Outcome.NotApplied error) || error.item() == null) {
            return outcome;
        }
        Outcome.FailedItem item = error.item();
        List<Transaction.Condition> conditions = as(other).conditions();
        boolean ofCondition = error.reason() == Reason.CONDITION_FAILED
                || (error.reason() == Reason.TXN_TOO_LARGE
                        && item.index() < conditions.size()
                        && Objects.equals(conditions.get(item.index()).key(), item.key()));
        int index = ofCondition
                ? claim.getConditionOrderList().indexOf(other.getConditionOrder(item.index()))
                : claim.getOperationOrderList().indexOf(other.getOperationOrder(item.index()));
        return Outcome.NotApplied.at(
                        new Outcome.FailedItem(index, item.key(), item.expiresAtMillis()),
                        error.reason(),
                        index == item.index()
                                ? error.message()
                                : (ofCondition ? "conditions[" : "operations[") + index
                                        + "] failed in an earlier request with this idempotency key, whose items had another order: "
                                        + error.message(),
                        error.version())
                .with(error.receipt());
    }
}
