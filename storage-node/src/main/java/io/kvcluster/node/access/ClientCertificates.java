package io.kvcluster.node.access;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.TlsNames;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Validates client certificates against the CAs of one security volume, and caches the results. Thread-safe. */
final class ClientCertificates {
    private static final long CACHE_BYTES = 2 << 20;
    private static final int MAX_CHAIN_LENGTH = 10;
    private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";

    private final List<X509Certificate> nodeCas;
    private final List<X509Certificate> clientCas;
    private final Function<String, @Nullable Grants> rules;
    private final Clock clock;
    private final Cache<List<X509Certificate>, Principal> results;

    /** @param rules returns the grants of an identity */
    ClientCertificates(
            List<X509Certificate> nodeCas,
            List<X509Certificate> clientCas,
            Function<String, @Nullable Grants> rules,
            Clock clock) {
        this.nodeCas = nodeCas;
        this.clientCas = clientCas;
        this.rules = rules;
        this.clock = clock;
        this.results = CacheBuilder.newBuilder()
                .maximumWeight(CACHE_BYTES)
                .<List<X509Certificate>, Principal>weigher((chain, _) ->
                        chain.stream().mapToInt(ClientCertificates::size).sum())
                // A certificate that is not valid yet becomes valid.
                .expireAfterWrite(Duration.ofMinutes(1))
                .ticker(new Ticker() {
                    @Override
                    public long read() {
                        return clock.nanos();
                    }
                })
                .build();
    }

    Principal resolve(List<X509Certificate> chain) {
        Principal principal = results.getIfPresent(chain);
        if (principal == null) {
            principal = validate(chain, Instant.ofEpochMilli(clock.wallMillis()));
            results.put(chain, principal);
        }
        return principal;
    }

    private Principal validate(List<X509Certificate> chain, Instant now) {
        X509Certificate leaf = chain.getFirst();
        if (chain.size() > MAX_CHAIN_LENGTH) {
            return rejected("has a chain of more than " + MAX_CHAIN_LENGTH + " certificates");
        }
        if (!Certificates.isValidAt(leaf, now)) {
            return rejected("is valid only from " + Certificates.notBefore(leaf) + " to " + Certificates.notAfter(leaf)
                    + "; renew it");
        }
        if (Certificates.dnsNames(leaf).contains(TlsNames.NODE) && Certificates.isTrusted(chain, nodeCas, now)) {
            return new Principal.Known("node", Grants.RELAY, expiry(chain));
        }
        Optional<List<X509Certificate>> trusted = Certificates.trustedChain(chain, clientCas, now);
        if (trusted.isEmpty()) {
            return rejected(
                    "was not issued by a CA in spec.security.clientCa, or was sent without a valid intermediate CA");
        }
        Optional<String> name = Certificates.commonName(leaf);
        if (name.isEmpty() || !Certificates.allowsUsage(leaf, CLIENT_AUTHENTICATION)) {
            return rejected("must have one common name, and allow the usage 'client auth'");
        }
        String identity = Policy.CERTIFICATE + name.get();
        return new Principal.Known(identity, rules.apply(identity), expiry(trusted.get()));
    }

    private static long expiry(List<X509Certificate> chain) {
        return chain.stream()
                .mapToLong(each -> Certificates.notAfter(each).toEpochMilli())
                .min()
                .orElseThrow();
    }

    private static Principal rejected(String problem) {
        return new Principal.Unknown("the client certificate " + problem);
    }

    /** A parsed certificate takes several times its encoded size. */
    private static int size(X509Certificate certificate) {
        try {
            return 8 * certificate.getEncoded().length;
        } catch (CertificateEncodingException malformed) {
            return (int) CACHE_BYTES;
        }
    }
}
