package io.kvcluster.e2e.testbed;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Marks a scenario class. Its constructor takes the {@link io.kvcluster.e2e.testbed.Target}. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TargetSession.class)
@Tag("scenario")
public @interface Scenario {
    /** Tag of scenarios that start their own cluster, inject faults or need kubectl. {@code make test-tier2} runs them. */
    String TIER_2 = "tier2";

    /** Tag of long or repeated scenarios. Only {@code make e2e} and runs on Kubernetes include them. */
    String LENGTHY = "lengthy";

    /** Tag of scenarios with a large cluster. The release check runs them in stages of their own. */
    String MANY_MEMBERS = "many-members";

    // Tags of features, which FEATURE selects.
    String BACKUP = "backup";
    String LINK = "link";
    String SECURITY = "security";
    String TRANSACTION = "transaction";
    String WATCH = "watch";
    String UPGRADE = "upgrade";
}
