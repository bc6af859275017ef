package example;

import io.kvcluster.client.Kv;
import io.kvcluster.client.KvException;
import io.kvcluster.client.KvTransaction;
import io.kvcluster.client.UnknownOutcomeException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Charges each payment exactly once, however often and however late a caller repeats it. */
@RestController
class Payments {
    private static final Logger LOG = LoggerFactory.getLogger(Payments.class);

    private final Kv kv;

    Payments(Kv kv) {
        this.kv = kv;
    }

    /** Returns 201 for a new payment, 200 for a repetition, and 409 if another payment has the ID. */
    @PutMapping("/payments/{id}")
    ResponseEntity<Void> pay(@PathVariable String id, @RequestParam String account, @RequestParam int cents) {
        if (cents < 1) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "cents is " + cents + ", but must be positive");
        }
        HttpStatus status = kv.transactAndGet(transaction -> charge(transaction, id, account, cents));
        return ResponseEntity.status(status).build();
    }

    /** The record of the payment has no TTL, and is committed together with the charge. */
    private static HttpStatus charge(KvTransaction transaction, String id, String account, int cents) {
        String payment = cents + " " + account;
        Optional<String> earlier = transaction.get("shop/payments/" + id);
        if (earlier.isPresent()) {
            return earlier.get().equals(payment) ? HttpStatus.OK : HttpStatus.CONFLICT;
        }
        long charged = transaction.get("shop/charged/" + account).map(Long::parseLong).orElse(0L);
        transaction.put("shop/charged/" + account, Long.toString(charged + cents));
        transaction.put("shop/payments/" + id, payment);
        return HttpStatus.CREATED;
    }

    @GetMapping("/accounts/{account}/charged")
    long charged(@PathVariable String account) {
        return kv.get("shop/charged/" + account).map(Long::parseLong).orElse(0L);
    }

    /** A payment is safe to repeat even after an unknown outcome. */
    @ExceptionHandler
    ProblemDetail storeFailed(KvException error) {
        LOG.warn("a request to the store has failed: {}", error.getMessage());
        return error.retryable() || error instanceof UnknownOutcomeException
                ? ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, "repeat the request")
                : ProblemDetail.forStatus(HttpStatus.INTERNAL_SERVER_ERROR);
    }
}
