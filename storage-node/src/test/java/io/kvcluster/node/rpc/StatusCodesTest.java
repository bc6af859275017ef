package io.kvcluster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.kvcluster.node.command.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StatusCodesTest {
    private static final String TABLE = """
            KEY_EMPTY                 INVALID_ARGUMENT    400
            KEY_TOO_LARGE             INVALID_ARGUMENT    400
            VALUE_TOO_LARGE           INVALID_ARGUMENT    413
            BATCH_EMPTY               INVALID_ARGUMENT    400
            BATCH_TOO_MANY_OPERATIONS INVALID_ARGUMENT    400
            BATCH_TOO_LARGE           INVALID_ARGUMENT    413
            INVALID_CONSISTENCY       INVALID_ARGUMENT    400
            INVALID_CONTEXT           INVALID_ARGUMENT    400
            INVALID_TTL               INVALID_ARGUMENT    400
            INVALID_IF_VERSION        INVALID_ARGUMENT    400
            INVALID_KEY_ENCODING      INVALID_ARGUMENT    400
            INVALID_BODY              INVALID_ARGUMENT    400
            INVALID_PARAMETER         INVALID_ARGUMENT    400
            BODY_TOO_LARGE            INVALID_ARGUMENT    413
            INVALID_OPERATION         INVALID_ARGUMENT    400
            UNKNOWN_PATH              UNIMPLEMENTED       404
            METHOD_NOT_ALLOWED        UNIMPLEMENTED       405
            NOT_ACCEPTABLE            INVALID_ARGUMENT    406
            UNSUPPORTED_MEDIA_TYPE    INVALID_ARGUMENT    415
            INVALID_REQUEST_ID        INVALID_ARGUMENT    400
            FOREIGN_ORIGIN            PERMISSION_DENIED   403
            NOT_BUILT                 UNIMPLEMENTED       501
            NOT_FOUND                 NOT_FOUND           404
            TOO_MANY_SIBLINGS         ABORTED             409
            VERSION_MISMATCH          FAILED_PRECONDITION 412
            NEEDS_LAST_WRITER_WINS    FAILED_PRECONDITION 409
            HISTORY_GONE              OUT_OF_RANGE        410
            MULTI_WRITER_KEY          FAILED_PRECONDITION 409
            READ_ONLY                 FAILED_PRECONDITION 403
            LINK_DOWN                 UNAVAILABLE         503
            UNAUTHENTICATED           UNAUTHENTICATED     401
            FORBIDDEN                 PERMISSION_DENIED   403
            TLS_REQUIRED              FAILED_PRECONDITION 403
            NO_RING                   UNAVAILABLE         503
            LOADING                   UNAVAILABLE         503
            NOT_ENOUGH_REPLICAS       UNAVAILABLE         503
            NOT_A_REPLICA             FAILED_PRECONDITION 421
            OVERLOADED                RESOURCE_EXHAUSTED  503
            DISK_FULL                 RESOURCE_EXHAUSTED  507
            CLOCK_SKEW                UNAVAILABLE         503
            STARTING                  UNAVAILABLE         503
            SHUTTING_DOWN             UNAVAILABLE         503
            CANNOT_SAY                UNAVAILABLE         503
            WRONG_EPOCH               UNAVAILABLE         503
            STORE_FAILED              UNAVAILABLE         503
            NOT_LEADER                FAILED_PRECONDITION 403
            NO_LEADER                 UNAVAILABLE         503
            TIMEOUT                   UNAVAILABLE         503
            PEER_LOST                 UNAVAILABLE         503
            INTERNAL                  INTERNAL            500
            TXN_TOO_LARGE             INVALID_ARGUMENT    413
            IDEMPOTENCY_KEY_REUSED    INVALID_ARGUMENT    422
            IDEMPOTENCY_KEY_EXPIRED   FAILED_PRECONDITION 410
            CONDITION_FAILED          FAILED_PRECONDITION 412
            NOT_AN_INTEGER            FAILED_PRECONDITION 409
            INTEGER_OUT_OF_RANGE      FAILED_PRECONDITION 409
            """;

    @Test
    void notAppliedReasonsMapToTheExpectedCodes() {
        Set<Reason> listed = EnumSet.noneOf(Reason.class);
        for (String line : TABLE.lines().toList()) {
            String[] cells = line.split(" +");
            Reason reason = Reason.valueOf(cells[0]);
            listed.add(reason);
            assertThat(StatusCodes.grpc(reason, false)).as(line).isEqualTo(Status.Code.valueOf(cells[1]));
            assertThat(StatusCodes.http(reason, false)).as(line).isEqualTo(Integer.parseInt(cells[2]));
        }
        assertThat(listed).containsExactlyInAnyOrder(Reason.values());
    }

    @Test
    void theErrorReferenceMatchesTheCodes() throws IOException {
        Path guide = Files.exists(Path.of("docs/reference/errors.md"))
                ? Path.of("docs/reference/errors.md")
                : Path.of("../docs/reference/errors.md");
        Matcher row = Pattern.compile("(?m)^\\| `([A-Z_]+)` \\| (\\d+) \\| ([A-Z_]+) \\|")
                .matcher(Files.readString(guide));
        Set<Reason> listed = EnumSet.noneOf(Reason.class);
        while (row.find()) {
            Reason reason = Reason.valueOf(row.group(1));
            listed.add(reason);
            assertThat(row.group(2)).as(row.group()).isEqualTo(Integer.toString(StatusCodes.http(reason, false)));
            assertThat(row.group(3))
                    .as(row.group())
                    .isEqualTo(StatusCodes.grpc(reason, false).name());
        }
        assertThat(listed).containsExactlyInAnyOrder(Reason.values());
    }

    @ParameterizedTest
    @EnumSource
    void unknownOutcomesHaveDedicatedCodes(Reason reason) {
        assertThat(StatusCodes.http(reason, true)).isEqualTo(504);
        assertThat(StatusCodes.grpc(reason, true))
                .isEqualTo(reason == Reason.TIMEOUT ? Status.Code.DEADLINE_EXCEEDED : Status.Code.UNKNOWN);
        assertThat(StatusCodes.http(reason, false)).isNotEqualTo(504);
        assertThat(StatusCodes.grpc(reason, false))
                .isNotIn(Status.Code.DEADLINE_EXCEEDED, Status.Code.UNKNOWN, Status.Code.OK);
    }
}
