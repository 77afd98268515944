/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorummq.core.credential.RejectionLog;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.function.Consumer;
import javax.security.auth.Subject;
import org.apache.activemq.artemis.protocol.amqp.sasl.scram.SCRAMServerSASL;
import org.apache.activemq.artemis.protocol.amqp.sasl.scram.ScramServerFunctionality.State;
import org.apache.activemq.artemis.spi.core.security.scram.SCRAM;
import org.apache.activemq.artemis.spi.core.security.scram.ScramException;
import org.apache.activemq.artemis.spi.core.security.scram.UserData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of one AMQP client's SCRAM-SHA-256 exchange. Artemis uses the resulting subject only if the exchange
 * succeeds.
 */
final class CredentialScramExchange extends SCRAMServerSASL {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialScramExchange.class);
    private static final byte[] NOTHING = {};

    private final ScramSecrets secrets;
    private final RejectionLog refusals;
    private final String remoteAddress;
    private final Consumer<String> onUserName;
    private final Runnable onFailure;
    private @Nullable String user;
    private List<ScramSecret> known = List.of();
    private @Nullable ClientLogin login;

    CredentialScramExchange(
            ScramSecrets secrets,
            RejectionLog refusals,
            String remoteAddress,
            Consumer<String> onUserName,
            Runnable onFailure)
            throws NoSuchAlgorithmException {
        super(SCRAM.SHA256);
        this.secrets = secrets;
        this.refusals = refusals;
        this.remoteAddress = remoteAddress;
        this.onUserName = onUserName;
        this.onFailure = onFailure;
    }

    /** Processes the client's next SASL message. A missing initial response is rejected like an incorrect one. */
    @Override
    public byte @Nullable [] processSASL(byte @Nullable [] bytes) {
        var message = bytes == null ? NOTHING : bytes;
        if (known.size() > 1 && scram.getState() == State.PREPARED_FIRST) {
            chooseKey(new String(message, US_ASCII));
        }
        return super.processSASL(message);
    }

    /**
     * Selects the key that matches the client's proof. Every key can be tried, because all keys share the salt and the
     * nonce and therefore the server's first message.
     */
    private void chooseKey(String clientFinalMessage) {
        for (var secret : known) {
            scram.prepareFirstMessage(secret.data());
            var isProved = isProofValid(clientFinalMessage);
            scram.prepareFirstMessage(secret.data()); // Resets the exchange to this step.
            if (login != null) {
                login.setKey(secret.key());
            }
            if (isProved) {
                return;
            }
        }
    }

    private boolean isProofValid(String clientFinalMessage) {
        try {
            return !scram.prepareFinalMessage(clientFinalMessage).isEmpty();
        } catch (ScramException | RuntimeException another) {
            LOG.trace("The SCRAM proof of user {} does not match this key", user, another);
            return false;
        }
    }

    @Override
    protected UserData aquireUserData(String userName) {
        user = userName;
        onUserName.accept(userName);
        known = secrets.of(userName);
        if (known.isEmpty()) {
            return secrets.decoyFor(userName);
        }
        return known.get(0).data();
    }

    @Override
    protected Subject createSaslSubject(String userName, UserData userData) {
        var credential = secrets.credentials().find(userName);
        if (credential.isEmpty() || known.isEmpty()) {
            return new Subject();
        }
        login = ClientLogin.byScram(credential.get(), known.get(0).key(), remoteAddress);
        return CredentialSecurityManager.subjectOf(login);
    }

    @Override
    protected void failed(Exception e) {
        refusals.add(user, remoteAddress, () -> reason() + "SCRAM: " + e.getMessage());
        onFailure.run();
    }

    private String reason() {
        if (user == null) {
            return "";
        }
        if (!known.isEmpty()) {
            return "wrong password; ";
        }
        return secrets.credentials().find(user).isEmpty()
                ? "there is no such credential; "
                : "the password is stored as a hash, which only works with PLAIN; ";
    }

    @Override
    public void done() {
        // There are no resources to release.
    }
}
