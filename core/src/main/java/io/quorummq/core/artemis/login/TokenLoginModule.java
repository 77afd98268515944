/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.X509CertUtils;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.quorummq.core.credential.LoginRequest;
import java.io.IOException;
import java.security.Principal;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.login.FailedLoginException;
import javax.security.auth.login.LoginException;
import javax.security.auth.spi.LoginModule;
import org.apache.activemq.artemis.spi.core.security.jaas.RolePrincipal;
import org.apache.activemq.artemis.spi.core.security.jaas.UserPrincipal;
import org.apache.activemq.artemis.spi.core.security.jaas.oidc.OIDCSupport;
import org.apache.activemq.artemis.spi.core.security.jaas.oidc.OIDCSupport.ConfigKey;
import org.jspecify.annotations.Nullable;

/**
 * Runs in place of Artemis' {@code OIDCLoginModule}, with the same options but {@code allowPlainJWT}. It also checks the issuer, accepts the access
 * tokens of RFC 9068, does not split a user name at its spaces, and gets its keys from an {@link OidcProvider}.
 */
final class TokenLoginModule implements LoginModule {
    private static final String ACCESS_TOKEN = "at+jwt";
    private static final Set<String> TYPES = Set.of("", "jwt", ACCESS_TOKEN);

    private final OidcProvider provider;
    private final LoginRequest request;
    private Subject subject = new Subject();
    private Map<String, ?> options = Map.of();
    private @Nullable JWT token;
    private JWTClaimsSet claims = new JWTClaimsSet.Builder().build();

    TokenLoginModule(OidcProvider provider, LoginRequest request) {
        this.provider = provider;
        this.request = request;
    }

    @Override
    public void initialize(Subject user, CallbackHandler handler, Map<String, ?> sharedState, Map<String, ?> given) {
        subject = user;
        options = given;
    }

    @Override
    public boolean login() throws LoginException {
        if (request.password() == null) {
            return false;
        }
        try {
            var parsed = JWTParser.parse(request.password());
            if (!(parsed instanceof SignedJWT signed)) {
                throw new BadJOSEException("the token is not signed");
            }
            checkSignature(signed);
            claims = parsed.getJWTClaimsSet();
            checkClaims(typeOf(parsed));
            checkBinding();
            token = parsed;
            return true;
        } catch (ParseException | BadJOSEException | JOSEException e) {
            throw new FailedLoginException("invalid token: " + e.getMessage());
        } catch (IOException | InterruptedException e) {
            throw (LoginException) new LoginException(e.getMessage()).initCause(e);
        }
    }

    private void checkSignature(SignedJWT signed)
            throws BadJOSEException, JOSEException, ParseException, IOException, InterruptedException {
        var algorithm = signed.getHeader().getAlgorithm();
        if (!JWSAlgorithm.Family.RSA.contains(algorithm) && !JWSAlgorithm.Family.EC.contains(algorithm)) {
            throw new BadJOSEException("the algorithm is " + algorithm + "; allowed: those of RSA and EC keys");
        }
        var keys = provider.keysFor(new JWKSelector(JWKMatcher.forJWSHeader(signed.getHeader())));
        var processor = new DefaultJWTProcessor<SecurityContext>();
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(algorithm, new ImmutableJWKSet<>(keys.set())));
        // The type and the claims are checked afterward.
        processor.setJWSTypeVerifier((type, context) -> {});
        processor.setJWTClaimsSetVerifier(null);
        var issuer = processor.process(signed, null).getIssuer();
        var mismatch = provider.mismatchOf(keys.issuer());
        if (mismatch.isPresent()) {
            throw new BadJOSEException(mismatch.get());
        }
        var allowed = provider.allowedIssuers(keys);
        // Whether the claim may be missing is up to requiredClaims.
        if (issuer != null && !allowed.contains(issuer)) {
            throw new BadJOSEException("the issuer is " + issuer + "; allowed: " + String.join(", ", allowed)
                    + ". The option " + OidcProvider.ISSUER + " sets the allowed issuers");
        }
    }

    private static String typeOf(JWT token) {
        var type = Objects.toString(token.getHeader().getType(), "").toLowerCase(Locale.ROOT);
        return type.replaceFirst("^application/", "");
    }

    private void checkClaims(String type) throws BadJOSEException {
        if (!TYPES.contains(type)) {
            throw new BadJOSEException("the type is " + type + "; allowed: JWT, " + ACCESS_TOKEN + " or none");
        }
        var required = new HashSet<>(listOption(ConfigKey.REQUIRED_CLAIMS));
        // Version 1 tokens of Microsoft Entra ID name their client in appid.
        if ((type.equals(ACCESS_TOKEN) || claims.getClaim("appid") != null)
                && !options.containsKey(ConfigKey.REQUIRED_CLAIMS.getName())) {
            required.remove("azp");
        }
        var audience = new HashSet<>(listOption(ConfigKey.AUDIENCE));
        var verifier = new DefaultJWTClaimsVerifier<SecurityContext>(audience, null, required, null);
        verifier.setMaxClockSkew(OIDCSupport.intOption(ConfigKey.MAX_CLOCK_SKEW_SECONDS, options));
        verifier.verify(claims, null);
    }

    private void checkBinding() throws BadJOSEException {
        if (claimAt("cnf.jkt") != null) {
            throw new BadJOSEException(
                    "the token is bound to a DPoP key (cnf.jkt); allowed: bearer and certificate-bound tokens");
        }
        // RFC 8705 defines the first name, and Artemis reads the second.
        var thumbprint = claimAt("cnf.x5t#S256") == null ? claimAt("cnf.x5t#256") : claimAt("cnf.x5t#S256");
        var isPresented = request.certificates().stream()
                .limit(1)
                .anyMatch(own ->
                        X509CertUtils.computeSHA256Thumbprint(own).toString().equals(thumbprint));
        if (!isPresented && (thumbprint != null || OIDCSupport.booleanOption(ConfigKey.REQUIRE_OAUTH_MTLS, options))) {
            throw new BadJOSEException("the client has not presented the certificate that the claim cnf names");
        }
    }

    @Override
    public boolean commit() throws LoginException {
        if (token == null) {
            return false;
        }
        var principals = new ArrayList<Principal>();
        for (var path : listOption(ConfigKey.IDENTITY_PATHS)) {
            var names = claimAt(path) instanceof String whole ? List.of(whole) : wordsAt(path);
            names.forEach(name -> principals.add(new UserPrincipal(name)));
        }
        var mapping = OIDCSupport.mappingOption(ConfigKey.ROLE_MAPPING, options);
        for (var path : listOption(ConfigKey.ROLES_PATHS)) {
            wordsAt(path).forEach(role -> principals.add(new RolePrincipal(mapping.getOrDefault(role, role))));
        }
        subject.getPrincipals().addAll(principals);
        subject.getPrivateCredentials().addAll(List.of(token, token.getParsedString()));
        return true;
    }

    private @Nullable Object claimAt(String path) {
        Object value = claims.getClaims();
        for (var name : path.split("\\.", -1)) {
            value = value instanceof Map<?, ?> object ? object.get(name) : null;
        }
        return value;
    }

    /** Returns the words of a string, or the elements of an array. */
    private List<String> wordsAt(String path) throws LoginException {
        var found = OIDCSupport.stringArrayForPath(claims, path);
        if (!found.valid()) {
            throw new FailedLoginException("the token has no claim " + path + " with a string or an array of strings");
        }
        return List.of(found.value());
    }

    private List<String> listOption(ConfigKey key) {
        var values = OIDCSupport.stringArrayOption(key, options);
        return values == null ? List.of() : List.of(values);
    }

    @Override
    public boolean abort() {
        return token != null;
    }

    @Override
    public boolean logout() {
        return token != null;
    }
}
