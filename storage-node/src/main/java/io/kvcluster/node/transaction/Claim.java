package io.kvcluster.node.transaction;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.txn.TxnClaim;
import io.kvcluster.proto.txn.TxnClaimRequest;
import io.kvcluster.proto.txn.TxnClaims;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Binds a caller's idempotency key to the first request that has it, or finds that request (ADR 54). Confined to the
 * partition's loop.
 */
final class Claim extends KeyedStep {
    private final Key key;
    private final TxnClaimRequest wanted;

    Claim(LeaderTerm term, StepRequest request, Key key) {
        super(term, request, List.of(key));
        this.key = key;
        this.wanted = request.step.getClaim();
    }

    @Override
    void run() {
        term.expiry.load(this, () -> {
            RecordMeta current = term.log.latestMeta(key);
            if (current == null) {
                refused(LeaderRefusal.CANNOT_SAY);
            } else if (current.valueBytes() == 0
                    || current.greatestHlc() <= term.context.forgottenHlc().get()) {
                decide(current, List.of());
            } else {
                term.log.readLatest(key, this, this::decode);
            }
        });
    }

    private void decode(KeyRecord record) {
        try {
            if (record.valueBytes() > 0) {
                decide(
                        record.meta(),
                        TxnClaims.parseFrom(record.siblings().getFirst().value())
                                .getClaimsList());
            } else {
                refused(LeaderRefusal.CANNOT_SAY); // It was lost since its lookup.
            }
        } catch (InvalidProtocolBufferException malformed) {
            refused(LeaderRefusal.CANNOT_SAY);
        }
    }

    private void decide(RecordMeta current, List<TxnClaim> claims) {
        TxnClaim earlier = find(claims);
        TxnStepResult.Builder result = TxnStepResult.newBuilder().setStatus(TxnStepResult.Status.DONE);
        LeaderRefusal obstacle = obstacle(earlier == null);
        if (earlier != null) {
            result.setEarlier(earlier);
        } else if (obstacle != null) {
            result.setUnclaimed(obstacle.status());
        }
        if (obstacle != null || (earlier != null && !isSameRequest(earlier))) {
            confirm(result);
        } else {
            store(current, claims, earlier == null ? wanted.getClaim() : earlier, result);
        }
    }

    /** A caller gains or loses its identity when client authentication is turned on or off. */
    private @Nullable TxnClaim find(List<TxnClaim> claims) {
        String caller = wanted.getClaim().getCaller();
        return claims.stream()
                .filter(claim -> claim.getCaller().equals(caller))
                .findFirst()
                .or(() -> claims.stream()
                        .filter(claim -> (caller.isEmpty() || claim.getCaller().isEmpty()) && isSameRequest(claim))
                        .findFirst())
                .orElse(null);
    }

    private boolean isSameRequest(TxnClaim claim) {
        return claim.getRequestHash().equals(wanted.getClaim().getRequestHash());
    }

    private @Nullable LeaderRefusal obstacle(boolean isNew) {
        Ring ring = term.log.ring();
        if (ring.isReadOnly() || ring.link().isSecondary()) {
            return LeaderRefusal.READ_ONLY;
        }
        if (isNew && term.expiry.mayHaveLost(wanted.getFirstAttemptMillis())) {
            return LeaderRefusal.RECEIPT_EXPIRED;
        }
        if (!term.context.quota().admits(0, !isNew || !wanted.getStoresValues())) {
            return LeaderRefusal.RECEIPTS_FULL;
        }
        // A leader with a full disk is about to be replaced, and the home decides whether the request fits.
        return term.log.writeObstacle(wanted.getStoresValues() && !term.log.mayFindSpace(), 0);
    }

    /** Each attempt renews the claim, so that it lasts as long as a receipt that this attempt may get. */
    private void store(RecordMeta current, List<TxnClaim> claims, TxnClaim claim, TxnStepResult.Builder result) {
        term.log
                .nextDot(current.greatestHlc(), () -> store(current, claims, claim, result))
                .ifPresent(dot -> {
                    List<TxnClaim> others = claims.stream()
                            .filter(other -> !other.equals(claim) && other.getRenewed() > term.expiry.horizon())
                            .toList();
                    propose(Map.of(key, record(current, dot, claim, others)), result);
                });
    }

    /** @param others the claims of other identities */
    static KeyRecord record(RecordMeta current, Dot dot, TxnClaim renewed, List<TxnClaim> others) {
        TxnClaims all = TxnClaims.newBuilder()
                .addClaims(renewed.toBuilder().setRenewed(dot.hlc()))
                .addAllClaims(others)
                .build();
        return Receipt.record(current, Sibling.value(dot, all.toByteArray()));
    }
}
