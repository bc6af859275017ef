package io.kvcluster.node.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.kvcluster.proto.security.ServiceAccountIssuer;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.UUID;

/** Signs ServiceAccount tokens as an API server does. */
public final class TestIssuer {
    public static final String ISSUER = "https://kubernetes.default.svc";
    public static final String AUDIENCE = "kvcluster.io/data/demo";

    final RSAKey rsa;
    private final ECKey ec;

    public TestIssuer() {
        try {
            rsa = new RSAKeyGenerator(2048).keyID("rsa").generate();
            ec = new ECKeyGenerator(Curve.P_256).keyID("ec").generate();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    public ServiceAccountIssuer settings() {
        return ServiceAccountIssuer.newBuilder()
                .setIssuer(ISSUER)
                .setAudience(AUDIENCE)
                .setJwks(new JWKSet(List.<JWK>of(rsa, ec)).toString())
                .build();
    }

    /** @param account NAMESPACE/NAME */
    public static JWTClaimsSet.Builder claims(String account, Instant expiry) {
        return new JWTClaimsSet.Builder()
                .issuer(ISSUER)
                .audience(AUDIENCE)
                .subject("system:serviceaccount:" + account.replace('/', ':'))
                .jwtID(UUID.randomUUID().toString())
                .expirationTime(Date.from(expiry));
    }

    public String sign(JWTClaimsSet.Builder claims) {
        return sign(claims, JWSAlgorithm.RS256);
    }

    String sign(JWTClaimsSet.Builder claims, JWSAlgorithm algorithm) {
        boolean elliptic = algorithm.equals(JWSAlgorithm.ES256);
        SignedJWT jwt = new SignedJWT(
                new JWSHeader.Builder(algorithm).keyID(elliptic ? "ec" : "rsa").build(), claims.build());
        try {
            jwt.sign(elliptic ? new ECDSASigner(ec) : new RSASSASigner(rsa));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
        return jwt.serialize();
    }
}
