package io.kvcluster.node.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.kvcluster.node.CapturedLog;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.rpc.MapHandler;
import io.kvcluster.node.rpc.ScriptedWatcher;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimEnvironment;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AccessControlTest {
    private static final Instant NOW = Instant.ofEpochMilli(SimClock.START_MILLIS);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final TestIssuer ISSUER = new TestIssuer();
    private static final CertificateAuthority CLUSTER_CA =
            CertificateAuthority.create("cluster", NOW, Duration.ofDays(9));
    private static final CertificateAuthority CLIENT_CA =
            CertificateAuthority.create("clients", NOW, Duration.ofDays(9));
    private static final Token TOKEN = Token.generate();
    private static final AccessRule USER =
            reads("shop/").setUser("shop").addTokenSha256(TOKEN.sha256()).build();
    private static final AccessRule ACCOUNT =
            reads("shop/").setServiceAccount("shop/api").build();
    private static final AccessRule CERTIFICATE =
            reads("shop/").setCertificate("edge").build();

    private final SimWorld world = new SimWorld(1);
    private final SimEnvironment environment = new SimEnvironment(world, new SimClock(world), null, "node", "", bug -> {
        throw new AssertionError(bug);
    });
    private final Loop loop = environment.newLoop("security", 16);
    private final List<String> counted = new ArrayList<>();
    private final NodeSecurity security = NodeSecurity.of(volume(ClientAuthMode.REQUIRED, USER, ACCOUNT, CERTIFICATE));
    private final AccessControl access = AccessControl.start(
            security,
            environment,
            loop,
            AuditLog.start(loop, (reason, enforced) -> counted.add(reason + " " + enforced)));
    private final CapturedLog log = new CapturedLog("audit", ch.qos.logback.classic.Level.INFO);

    @AfterEach
    void detach() {
        log.close();
    }

    @Test
    void acceptsAnApiTokenAsBearerOrAsTheBasicPassword() {
        String basic = Base64.getEncoder().encodeToString(("anyone:" + TOKEN.reveal()).getBytes(UTF_8));
        for (String header : List.of("Bearer " + TOKEN.reveal(), "bearer  " + TOKEN.reveal(), "Basic " + basic)) {
            assertThat(read(header(header), "shop/1")).isNull();
        }
    }

    @Test
    void rejectsOtherHeadersWithoutQuotingThem() {
        String secret = TOKEN.reveal();
        for (String header : List.of(
                secret,
                "Digest " + secret,
                "Basic " + secret,
                "Bearer " + secret + " x",
                "Bearer " + TOKEN.sha256(),
                "Bearer",
                "")) {
            Outcome.NotApplied denial = read(header(header), "shop/1");
            assertThat(denial.reason()).as(header).isEqualTo(Reason.UNAUTHENTICATED);
            assertThat(denial.message()).doesNotContain(secret);
        }
    }

    @Test
    void onlyARuleThatNamesScriptAllowsScripts() {
        BooleanSupplier granted = ScriptGrants.exist(security);
        Caller user = bearer(TOKEN.reveal());
        Caller anonymous = authenticate(new Evidence(true, List.of(), null, "10.0.0.1"));
        AccessRule admin = USER.toBuilder().addAllow(Permission.ADMIN).build();
        AccessRule script = AccessRule.newBuilder()
                .setUser("shop")
                .addAllow(Permission.SCRIPT)
                .build();
        for (ClientAuthMode mode : List.of(ClientAuthMode.REQUIRED, ClientAuthMode.PERMISSIVE)) {
            adopt(mode, admin);
            assertThat(List.of(user.mayRunScripts(), granted.getAsBoolean())).containsOnly(false);
            adopt(mode, admin.toBuilder().addAllow(Permission.SCRIPT).build());
            assertThat(user.mayRunScripts()).isTrue();
            adopt(mode, USER, script);
            assertThat(List.of(user.mayRunScripts(), granted.getAsBoolean())).containsOnly(true);
            assertThat(anonymous.mayRunScripts()).isFalse();
        }
        adopt(ClientAuthMode.DISABLED, USER, script);
        assertThat(List.of(
                        user.mayRunScripts(),
                        anonymous.mayRunScripts(),
                        granted.getAsBoolean(),
                        Caller.unchecked().mayRunScripts()))
                .containsOnly(false);
    }

    @Test
    void aValidTokenInPlaintextIsNotAccepted() {
        Caller caller = authenticate(new Evidence(false, List.of(), "Bearer " + TOKEN.reveal(), "10.0.0.1"));
        assertThat(read(caller, "shop/1").reason()).isEqualTo(Reason.TLS_REQUIRED);
        assertThat(caller.check(Requirement.ANONYMOUS, "health")).isNull();
    }

    @Test
    void plaintextTokensCountOnlyWhileTheyAreAllowed() {
        SecurityVolume strict = volume(ClientAuthMode.REQUIRED, USER);
        security.adopt(strict.withSettings(
                strict.settings().toBuilder().setAllowPlaintextTokens(true).build()));
        Caller caller = authenticate(new Evidence(false, List.of(), "Bearer " + TOKEN.reveal(), "10.0.0.1"));
        assertThat(read(caller, "shop/1")).isNull();
        assertThat(read(caller, "hr/1").reason()).isEqualTo(Reason.FORBIDDEN);
        assertThat(read(authenticate(new Evidence(false, List.of(), null, "10.0.0.1")), "shop/1")
                        .reason())
                .isEqualTo(Reason.UNAUTHENTICATED);

        security.adopt(strict);
        assertThat(read(caller, "shop/1").reason()).isEqualTo(Reason.TLS_REQUIRED);
    }

    @Test
    void aPrefixGrantsOnlyKeysThatStartWithIt() {
        Caller caller = bearer(TOKEN.reveal());
        assertThat(read(caller, "shop/")).isNull();
        for (String key : List.of("", "shop", "shop0", "Shop/1", "/shop/1", "x/shop/1")) {
            assertThat(read(caller, key).missing())
                    .as(key)
                    .isEqualTo(new Outcome.MissingPermission("user:shop", "Read"));
        }
    }

    @Test
    void anIdentityHasTheRulesOfItsNameAndNamespace() {
        adopt(
                ClientAuthMode.REQUIRED,
                ACCOUNT,
                reads("a/").setServiceAccount("shop/api").build(),
                reads("b/").setServiceAccount("shop/*").build());
        Caller api = account("shop/api");
        assertThat(Stream.of("shop/1", "a/1", "b/1").map(key -> read(api, key))).containsOnlyNulls();
        assertThat(read(account("shop/other"), "b/1")).isNull();
        assertThat(read(account("shop/other"), "a/1").reason()).isEqualTo(Reason.FORBIDDEN);
        assertThat(account("shops/api").check(Requirement.IDENTITY, "ring").message())
                .contains("serviceaccount:shops/api has no access rule");
    }

    @Test
    void identitiesOfDifferentKindsDoNotShareRules() {
        assertThat(read(certificate(CLIENT_CA, "shop"), "shop/1").reason()).isEqualTo(Reason.FORBIDDEN);
        assertThat(read(certificate(CLIENT_CA, "shop/api"), "shop/1").reason()).isEqualTo(Reason.FORBIDDEN);
    }

    @Test
    void acceptsRs256AndEs256() {
        assertThat(read(bearer(ISSUER.sign(claims(), JWSAlgorithm.RS256)), "shop/1"))
                .isNull();
        assertThat(read(bearer(ISSUER.sign(claims(), JWSAlgorithm.ES256)), "shop/1"))
                .isNull();
    }

    @Test
    void checksEveryPropertyOfAServiceAccountToken() throws Exception {
        SignedJWT withPublicKeyAsSecret = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("rsa").build(), claims().build());
        withPublicKeyAsSecret.sign(new MACSigner(ISSUER.rsa.toPublicKey().getEncoded()));
        String[] valid = ISSUER.sign(claims()).split("\\.", -1);
        String[] other = ISSUER.sign(TestIssuer.claims("x/y", NOW.plus(HOUR))).split("\\.", -1);

        assertUnauthenticated(new TestIssuer().sign(claims()), "not signed by this Kubernetes cluster");
        assertUnauthenticated(valid[0] + "." + valid[1] + "." + other[2], "not signed by this Kubernetes cluster");
        assertUnauthenticated(withPublicKeyAsSecret.serialize(), "RS256 or ES256");
        assertUnauthenticated(ISSUER.sign(claims(), JWSAlgorithm.RS512), "RS256 or ES256");
        assertUnauthenticated(new PlainJWT(claims().build()).serialize(), "not a signed");
        assertUnauthenticated(ISSUER.sign(claims().issuer("https://other")), "issuer " + TestIssuer.ISSUER);
        assertUnauthenticated(
                ISSUER.sign(claims().audience("kvcluster.io/data/other")), "audience " + TestIssuer.AUDIENCE);
        assertUnauthenticated(ISSUER.sign(claims().audience(List.of())), "audience");
        assertUnauthenticated(ISSUER.sign(claims().expirationTime(null)), "expiry");
        assertUnauthenticated(ISSUER.sign(claims().expirationTime(Date.from(NOW))), "expired at " + NOW);
        assertUnauthenticated(ISSUER.sign(claims().notBeforeTime(Date.from(NOW.plusSeconds(120)))), "not valid before");
        assertUnauthenticated(
                ISSUER.sign(claims().subject("system:serviceaccount:shop:*")), "must name a ServiceAccount");
        assertUnauthenticated(ISSUER.sign(claims().subject("shop/api")), "must name a ServiceAccount");
    }

    @Test
    void verifiesSignaturesOnAnotherThreadAndCachesThem() {
        Evidence evidence = evidence("Bearer " + ISSUER.sign(claims()));
        List<Caller> callers = new ArrayList<>();
        access.authenticate(evidence, callers::add);
        assertThat(callers).isEmpty();
        world.runForMillis(10);
        access.authenticate(evidence, callers::add);
        assertThat(callers).hasSize(2);
    }

    @Test
    void aFullQueueRejectsOnlyTokensThatNeedVerification() {
        String cached = ISSUER.sign(claims());
        bearer(cached);
        for (int i = 0; i < TokenVerifier.QUEUED_TOKENS; i++) {
            access.authenticate(evidence("Bearer eyJ.a." + i), _ -> {});
        }
        List<Caller> callers = new ArrayList<>();
        for (String token : List.of(ISSUER.sign(claims()), cached, TOKEN.reveal())) {
            access.authenticate(evidence("Bearer " + token), callers::add);
        }
        assertThat(callers.stream()
                        .map(caller -> read(caller, "shop/1"))
                        .map(denial -> denial == null ? null : denial.reason()))
                .containsExactly(Reason.OVERLOADED, null, null);
    }

    @Test
    void aCachedTokenStopsWorkingWhenItExpiresOrItsKeyIsWithdrawn() {
        String token = ISSUER.sign(claims());
        Caller open = bearer(token);
        SecurityVolume volume = volume(ClientAuthMode.REQUIRED, ACCOUNT);
        security.adopt(volume.withSettings(volume.settings().toBuilder()
                .setServiceAccounts(new TestIssuer().settings())
                .build()));
        assertThat(read(open, "shop/1").reason()).isEqualTo(Reason.UNAUTHENTICATED);
        assertUnauthenticated(token, "not signed");

        security.adopt(volume);
        assertThat(read(open, "shop/1")).isNull();
        world.skip(HOUR);
        assertThat(read(open, "shop/1").message()).contains("expired");
        assertUnauthenticated(token, "expired");
    }

    @Test
    void aPreviousIssuerIsAcceptedWhileItIsListed() {
        String token = ISSUER.sign(claims());
        Caller open = bearer(token);
        SecurityVolume volume = volume(ClientAuthMode.REQUIRED, ACCOUNT);
        var settings = volume.settings().toBuilder();
        settings.getServiceAccountsBuilder().setIssuer("https://new").putPreviousIssuers(TestIssuer.ISSUER, 1);
        security.adopt(volume.withSettings(settings.build()));
        assertThat(read(open, "shop/1")).isNull();
        assertThat(read(account("shop/api"), "shop/1")).isNull();
        assertThat(read(bearer(ISSUER.sign(claims().issuer("https://new"))), "shop/1"))
                .isNull();
        assertUnauthenticated(ISSUER.sign(claims().issuer(null)), "issuer https://new");

        settings.getServiceAccountsBuilder().clearPreviousIssuers();
        security.adopt(volume.withSettings(settings.build()));
        assertThat(read(open, "shop/1").reason()).isEqualTo(Reason.UNAUTHENTICATED);
        assertUnauthenticated(token, "issuer https://new");
    }

    @Test
    void aClientCertificateNeedsTheClientCaAndValidDates() {
        Caller edge = certificate(CLIENT_CA, "edge");
        assertThat(read(edge, "shop/1")).isNull();
        assertThat(read(certificate(CLUSTER_CA, "edge"), "shop/1").message()).contains("spec.security.clientCa");
        assertThat(read(presenting(CLIENT_CA.issue("edge", List.of(), NOW.plus(Duration.ofDays(1)), HOUR)), "shop/1")
                        .message())
                .contains("valid only from");
        world.skip(HOUR.plusSeconds(1));
        assertThat(read(edge, "shop/1").message()).contains("client certificate of certificate:edge expired");
    }

    @Test
    void onlyTheClustersOwnCaCanNameANode() {
        Caller node = certificate(CLUSTER_CA, "any", TlsNames.NODE);
        assertThat(read(node, "other")).isNull();
        assertThat(node.check(Requirement.REPLICATE, "import").reason()).isEqualTo(Reason.FORBIDDEN);
        assertThat(read(certificate(CLIENT_CA, "node", TlsNames.NODE), "other").reason())
                .isEqualTo(Reason.FORBIDDEN);
        assertThat(read(certificate(CLUSTER_CA, "any", TlsNames.OPERATOR), "other")
                        .reason())
                .isEqualTo(Reason.UNAUTHENTICATED);
    }

    @Test
    void permissiveServesAndCountsEachRequestOnce() {
        adopt(ClientAuthMode.PERMISSIVE, USER);
        Caller plaintext = authenticate(new Evidence(false, List.of(), null, "10.0.0.1"));
        assertThat(plaintext.check(Requirement.KEYS, "Get")).isNull();
        assertThat(read(plaintext, "shop/1")).isNull();
        assertThat(plaintext.recheck("Session")).isNull();
        assertThat(read(bearer("wrong"), "shop/1")).isNull();
        assertThat(read(bearer(TOKEN.reveal()), "other")).isNull();
        assertThat(read(bearer(TOKEN.reveal()), "shop/1")).isNull();
        assertThat(counted).containsExactly("TLS_REQUIRED false", "UNAUTHENTICATED false", "FORBIDDEN false");
    }

    @Test
    void disabledChecksNothing() {
        adopt(ClientAuthMode.DISABLED);
        assertThat(read(bearer("wrong"), "shop/1")).isNull();
        assertThat(counted).isEmpty();
    }

    @Test
    void aWatchDeliversNoEventAfterItsRevocation() throws Exception {
        Watch watch = new Watch(bearer(TOKEN.reveal()));
        watch.feed.sink.accept(new WatchEvent.Synced("before"));
        adopt(ClientAuthMode.REQUIRED, USER.toBuilder().setPrefixes(0, "shop/a").build());
        watch.feed.sink.accept(new WatchEvent.Synced("after"));
        world.runForMillis(3_000);
        assertThat(watch.received).containsExactly(new WatchEvent.Synced("before"), Reason.FORBIDDEN);
        assertThat(watch.feed.isCancelled()).isTrue();
    }

    @Test
    void anIdleWatchEndsWhenItsTokenIsRevokedOrExpires() throws Exception {
        Watch revoked = new Watch(bearer(TOKEN.reveal()));
        Watch expiring = new Watch(account("shop/api"));
        adopt(ClientAuthMode.REQUIRED, ACCOUNT);
        world.runForMillis(10);
        assertThat(revoked.received).containsExactly(Reason.UNAUTHENTICATED);
        world.runFor(HOUR.minusSeconds(1).toNanos());
        assertThat(expiring.received).isEmpty();
        world.runForMillis(2_000);
        assertThat(expiring.received).containsExactly(Reason.UNAUTHENTICATED);
    }

    @Test
    void aWatchOpenedWhileDisabledContinuesUnderRequiredOnlyWithValidCredentials() throws Exception {
        adopt(ClientAuthMode.DISABLED);
        Watch valid = new Watch(account("shop/api"));
        Watch anonymous = new Watch(authenticate(evidence(null)));
        adopt(ClientAuthMode.PERMISSIVE, ACCOUNT);
        world.runForMillis(2_000);
        adopt(ClientAuthMode.REQUIRED, ACCOUNT);
        world.runForMillis(2_000);
        assertThat(valid.received).isEmpty();
        assertThat(anonymous.received).containsExactly(Reason.UNAUTHENTICATED);
    }

    @Test
    void theAuditLogSumsRepeatsAndHasNoKeysOrSecrets() {
        Caller caller = bearer(TOKEN.reveal());
        IntStream.range(0, 5).forEach(i -> read(caller, "private/" + i));
        world.runFor(AuditLog.INTERVAL.toNanos() * 3);
        String line =
                "event=rejected reason=FORBIDDEN enforced=true identity=\"user:shop\" address=10.0.0.1 permission=Read operation=\"get\" count=";
        assertThat(lines()).containsExactly(line + 1, line + 4);
    }

    @Test
    void aFloodOfRejectionsIsBoundedAndDoesNotHideAdminCalls() {
        adopt(
                ClientAuthMode.REQUIRED,
                AccessRule.newBuilder()
                        .setCertificate("a\" forged=\"b")
                        .addAllow(Permission.ADMIN)
                        .build());
        for (int i = 0; i < AuditLog.MAX_DISTINCT_REJECTIONS + 7; i++) {
            access.authenticate(new Evidence(false, List.of(), null, "10.1.0." + i), caller -> read(caller, "key"));
        }
        assertThat(certificate(CLIENT_CA, "a\" forged=\"b").check(Requirement.ADMIN, "StartRepair"))
                .isNull();
        world.runFor(AuditLog.INTERVAL.toNanos() * 2);
        assertThat(lines())
                .hasSize(AuditLog.MAX_DISTINCT_REJECTIONS + 2)
                .endsWith(
                        "event=admin_call identity=\"certificate:a? forged=?b\" address=10.0.0.1 permission=Admin operation=\"StartRepair\" count=1",
                        "event=omitted count=7");
    }

    private static final class Watch implements KeyWatcher.Sink {
        final List<Object> received = new ArrayList<>();
        final ScriptedWatcher.Opened feed;

        Watch(Caller caller) throws InterruptedException {
            ScriptedWatcher watcher = new ScriptedWatcher();
            watcher.onOpen(_ -> {});
            MapHandler store = new MapHandler();
            new KeyAccess(caller)
                    .guard(KeyService.of(store, store, store, watcher))
                    .watch(new KeyWatcher.Query(KeyRange.withPrefix("shop/".getBytes(UTF_8)), false, ""), this);
            feed = watcher.next();
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void accept(WatchEvent event) {
            received.add(event);
        }

        @Override
        public void fail(Outcome.NotApplied error) {
            received.add(error.reason());
        }
    }

    private List<String> lines() {
        return log.messages();
    }

    private void assertUnauthenticated(String token, String cause) {
        Outcome.NotApplied denial = read(bearer(token), "shop/1");
        assertThat(denial).as(cause).isNotNull();
        assertThat(denial.reason()).isEqualTo(Reason.UNAUTHENTICATED);
        assertThat(denial.message()).contains(cause).doesNotContain(token);
    }

    private static Outcome.NotApplied read(Caller caller, String key) {
        return new KeyAccess(caller).checkGet(key.getBytes(UTF_8));
    }

    private static JWTClaimsSet.Builder claims() {
        return TestIssuer.claims("shop/api", NOW.plus(HOUR));
    }

    private Caller account(String name) {
        return bearer(ISSUER.sign(TestIssuer.claims(name, NOW.plus(HOUR))));
    }

    private Caller bearer(String token) {
        return header("Bearer " + token);
    }

    private Caller header(String authorization) {
        return authenticate(evidence(authorization));
    }

    private Caller certificate(CertificateAuthority ca, String commonName, String... dnsNames) {
        return presenting(ca.issue(commonName, List.of(dnsNames), NOW, HOUR));
    }

    private Caller presenting(KeyedCertificate certificate) {
        return authenticate(new Evidence(true, certificate.chain(), null, "10.0.0.1"));
    }

    private static Evidence evidence(String authorization) {
        return new Evidence(true, List.of(), authorization, "10.0.0.1");
    }

    private Caller authenticate(Evidence evidence) {
        List<Caller> callers = new ArrayList<>();
        access.authenticate(evidence, callers::add);
        world.runUntil("authenticated", 100, () -> !callers.isEmpty());
        return callers.getFirst();
    }

    private static AccessRule.Builder reads(String prefix) {
        return AccessRule.newBuilder().addAllow(Permission.READ).addPrefixes(prefix);
    }

    private void adopt(ClientAuthMode mode, AccessRule... rules) {
        security.adopt(volume(mode, rules));
    }

    private static SecurityVolume volume(ClientAuthMode mode, AccessRule... rules) {
        SecurityVolume plain = TestVolumes.volume(CLUSTER_CA, PeerTlsStage.STRICT, mode, rules);
        return new SecurityVolume(
                plain.settings().toBuilder()
                        .setServiceAccounts(ISSUER.settings())
                        .build(),
                plain.node(),
                plain.trust(),
                Optional.empty(),
                List.of(CLIENT_CA.certificate()),
                Optional.empty());
    }
}
