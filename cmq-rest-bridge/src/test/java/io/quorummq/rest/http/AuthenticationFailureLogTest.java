/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HttpSignature;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.core.credential.SignedRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that the reason for an authentication failure is logged for the operator but not revealed to the caller. */
@Isolated("reads a log that others write to")
final class AuthenticationFailureLogTest {
    private static final String PATH = "/v2/index.php";

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LogManager.getLogger(RejectionLog.class);
    private final AbstractAppender appender = new AbstractAppender("lines", null, null, true, Property.EMPTY_ARRAY) {
        @Override
        public void append(LogEvent event) {
            lines.add(event.getMessage().getFormattedMessage());
        }
    };

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.WARN);
    }

    @AfterEach
    void stopListening() {
        logger.removeAppender(appender);
        logger.setLevel(null);
    }

    @Test
    void logStatesWhetherKeyTimestampOrSignedTextWasWrong() {
        try (var fixture = new CmqFixture()) {
            var caller = fixture.caller();
            var wrongKey = caller.signed("POST", PATH, "SendMessage", "msgBody", "private");
            var authority = fixture.server.endpoints().get(0).getAuthority();
            wrongKey.put(
                    "Signature",
                    new HttpSignature()
                            .sign(
                                    new Credential("AKIDtest0123456789", "anotherKey"),
                                    new SignedRequest("POST", authority, wrongKey),
                                    PATH));

            assertAuthenticationFailed(caller.post(wrongKey));
            assertAuthenticationFailed(
                    caller.post(caller.signed("POST", PATH, "ListQueue", "Timestamp", "1600000000")));
            assertAuthenticationFailed(caller.post(caller.signed("GET", PATH, "ListQueue")));

            assertThat(lines)
                    .hasSize(3)
                    .allSatisfy(line -> assertThat(line)
                            .startsWith("Request of \"AKIDtest0123456789\" from 127.0.0.1:")
                            .doesNotContain("secretKeyForTests", "anotherKey", "private"));
            assertThat(lines.get(0))
                    .contains("the secretKey is wrong", "string to sign is POST" + authority + PATH + "?Action=");
            assertThat(lines.get(1)).contains("its Timestamp 1600000000 is ", " s behind this node's clock");
            assertThat(lines.get(2)).contains("the key is correct, but the request was signed with GET");
        }
    }

    @Test
    void callerCannotInjectLogLines() {
        try (var fixture = new CmqFixture()) {
            var caller = fixture.caller();

            caller.post(caller.signed("POST", PATH, "ListQueue", "SecretId", "AKIDx\n12:00 ERROR\u0085all is lost"));

            assertThat(lines).singleElement().asString().contains("\"AKIDx?12:00 ERROR?all is lost\"");
        }
    }

    private static void assertAuthenticationFailed(Map<String, Object> answer) {
        assertThat(answer).containsEntry("code", 4100L).containsEntry("message", "(10030)authentication failed");
    }
}
