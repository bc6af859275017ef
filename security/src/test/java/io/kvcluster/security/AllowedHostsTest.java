package io.kvcluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AllowedHostsTest {
    private static final AllowedHosts HOSTS = AllowedHosts.parse("KV.example, db");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:8080",
                "LOCALHOST.",
                "app.localhost",
                "127.70.1.2:8080",
                "10.0.0.1",
                "[::1]",
                "[::1]:8080",
                "demo.shop.svc",
                "demo-0.demo-nodes.shop.svc.cluster.local.:8080",
                "host.docker.internal:8080",
                "kv.example:8080",
                "db"
            })
    void acceptsAddressesAndReservedAndListedNames(String host) {
        assertThat(HOSTS.refusal(true, headers(host, ""))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rebound.test",
                "rebound.test:8080",
                "localhost.rebound.test",
                "127.0.0.1.rebound.test",
                "demo.shop.svc.rebound.test",
                "notlocalhost",
                "a.kv.example"
            })
    void refusesOtherNamesUnlessAllAreAllowed(String host) {
        assertThat(HOSTS.refusal(true, headers(host, ""))).get().asString().contains("KV_ALLOWED_HOSTS");
        assertThat(AllowedHosts.parse("*").refusal(true, headers(host, ""))).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            load balancer              | true  | 10.0.0.9  | 10.1.0.5   | lb.test:8080   | Connection=keep-alive
            Istio                      | true  | 127.0.0.6 | 10.1.0.5   | kv.test:8080   | Accept=*/*
            Istio, to loopback         | true  | 127.0.0.6 | 127.0.0.1  | kv.test:8080   | Accept=*/*
            sidecar on loopback        | true  | 127.0.0.1 | 127.0.0.1  | kv.test        | X-Forwarded-Proto=http
            page of an Ingress         | true  | 10.0.0.9  | 10.1.0.5   | kv.test        | Origin=http://kv.test Connection=keep-alive
            Ingress on a node port     | true  | 10.0.0.9  | 10.1.0.5   | kv.test:30080  | Origin=http://kv.test:30080
            page of a TLS proxy        | true  | 10.0.0.9  | 10.1.0.5   | kv.test:8443   | Referer=https://kv.test:8443/ Sec-Fetch-Site=same-origin Connection=keep-alive
            port forward               | false | ::1       | ::1        | page.test:8080 | Accept=*/*
            local mode                 | false | 127.9.9.9 | 127.70.1.2 | page.test:8080 | Accept=*/*
            forged header on loopback  | false | 127.0.0.1 | 127.0.0.1  | page.test:8080 | X-Forwarded-For=10.2.0.1 Connection=keep-alive
            page on loopback, by proxy | false | 127.0.0.1 | 127.0.0.1  | page.test:8080 | Origin=http://page.test:8080 Via=proxy
            write to a node port       | false | 10.0.0.9  | 10.1.0.5   | page.test:3008 | Origin=http://page.test:3008 Connection=keep-alive
            write with a forged header | false | 10.0.0.9  | 10.1.0.5   | page.test:8080 | Origin=http://page.test:8080 Forwarded=x Connection=keep-alive
            read with a referrer       | false | 127.0.0.6 | 10.1.0.5   | page.test:8080 | Referer=http://page.test:8080/a Connection=keep-alive
            read with fetch metadata   | false | 10.0.0.9  | 10.1.0.5   | page.test:8080 | Sec-Fetch-Site=same-origin Connection=keep-alive
            """)
    void servesApplicationsButNoReboundPage(
            String route, boolean served, String source, String destination, String host, String others) {
        boolean local = AllowedHosts.isLocal(InetAddresses.forString(source), InetAddresses.forString(destination));
        assertThat(HOSTS.refusal(local, headers(host, others)).isEmpty())
                .as(route)
                .isEqualTo(served);
    }

    @Test
    void aListedNameHasNoPort() {
        assertThatThrownBy(() -> AllowedHosts.parse("db,kv.example:8080"))
                .hasMessageContainingAll("KV_ALLOWED_HOSTS", "\"kv.example:8080\"", "without a port");
    }

    private static Function<String, Optional<String>> headers(String host, String others) {
        Map<String, String> all = Stream.of(("Host=" + host + " " + others).split(" "))
                .map(header -> header.split("=", 2))
                .collect(Collectors.toMap(header -> header[0], header -> header[1]));
        return name -> Optional.ofNullable(all.get(name));
    }
}
