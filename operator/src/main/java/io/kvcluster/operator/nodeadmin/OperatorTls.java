package io.kvcluster.operator.nodeadmin;

import com.google.common.base.Preconditions;
import io.kvcluster.security.KeyedCertificate;
import java.security.cert.X509Certificate;
import java.util.List;

/** The operator's client certificate for one cluster, and the CAs that it trusts. The key exists only in memory. */
public record OperatorTls(KeyedCertificate certificate, List<X509Certificate> trust) {
    public OperatorTls {
        trust = List.copyOf(trust);
        // An empty list would mean the JVM's default CAs.
        Preconditions.checkArgument(!trust.isEmpty(), "the operator must trust at least one CA");
    }

    @Override
    public String toString() {
        return certificate.toString();
    }
}
