/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.rest.action.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ActionErrorsTest {
    @ParameterizedTest
    @EnumSource(value = CmqError.class, mode = EnumSource.Mode.EXCLUDE, names = "SUCCESS")
    void everyErrorHasAStatusAndOnlyServerFailuresAreInternal(CmqError error) {
        var problem = problem(error.because("queueName", "orders"));

        assertThat(problem.type() == ProblemType.INTERNAL_ERROR).isEqualTo(error.code() == 6000);
        assertThat(problem.detail()).contains("(queue=orders").doesNotContain("%s", "(1");
    }

    @ParameterizedTest
    @CsvSource({
        "OUT_OF_RANGE, 400, 0",
        "NO_PERMISSION, 403, 0",
        "SUBSCRIPTION_NOT_FOUND, 404, 0",
        "TOPIC_HAS_SUBSCRIPTIONS, 409, 0",
        "TOO_MANY_QUEUES, 409, 0",
        "NOBODY_MATCHES, 409, 0",
        "BATCH_TOO_LARGE, 413, 0",
        "THROTTLED, 429, 1",
        "INTERFACE_FREQUENCY, 429, 1",
        "TOO_MANY_INACTIVE, 429, 1",
        "SEND_FAILED, 500, 0",
        "TOO_MANY_MESSAGES, 507, 5"
    })
    void statusTellsWhetherToRetry(CmqError error, int status, int retryAfterSeconds) {
        var problem = problem(error.naming("x"));

        assertThat(problem.type().status()).isEqualTo(status);
        assertThat(problem.headers().getOrDefault("Retry-After", "0")).isEqualTo(Integer.toString(retryAfterSeconds));
    }

    @Test
    void sendsRejectedForLackOfDiskOrMemoryHaveAKnownOutcome() {
        var disk = problem(CmqError.SEND_FAILED
                .because("free disk", "1 bytes", "more than 1 GB")
                .withKind(ErrorKind.DISK_FULL));
        var memory = problem(CmqError.SEND_FAILED.explained("the heap is full").withKind(ErrorKind.UNAVAILABLE));

        assertThat(disk.type()).isEqualTo(ProblemType.STORAGE_FULL);
        assertThat(memory.type()).isEqualTo(ProblemType.UNAVAILABLE);
    }

    @Test
    void namesAreTranslatedButValuesAreNot() {
        var error = CmqError.PARAMETERS_ERROR.because("queueName", "queueName", "anything but queueName");

        assertThat(problem(error).detail())
                .isEqualTo("A value is invalid (queue=queueName, allowed: anything but queue)");
        assertThat(problem(CmqError.WRONG_TYPE.because("queueName[a]", 1)).detail())
                .endsWith("(queue[a]=1)");
    }

    @Test
    void unknownActionIsExplainedByTheReleaseOfTheLeader() {
        assertThat(problem(CmqError.UNKNOWN_ACTION.naming("ListQuarantined")).detail())
                .contains("older release");
    }

    @Test
    void limitIsRemovedWithNull() {
        assertThat(problem(CmqError.OUT_OF_RANGE.because("maxQps", 0, "1 to 9, or none"))
                        .detail())
                .endsWith("allowed: 1 to 9, or null)");
    }

    @Test
    void invalidNameIsExplainedByOneRule() {
        assertThat(problem(CmqError.SUBSCRIPTION_NAME_FORMAT.because("subscriptionName", "shop.sub"))
                        .detail())
                .startsWith("The name is invalid (subscriptionName=shop.sub, allowed: a letter followed by");
        assertThat(problem(CmqError.QUEUE_NAME_FORMAT.because("queueName", "a,b", "no commas"))
                        .detail())
                .isEqualTo("The name is invalid (queue=a,b, allowed: no commas)");
    }

    @Test
    void textDoesNotDecideTheStatus() {
        var error = CmqError.INTERNAL_ERROR.explained("the queue named nothing was done");

        assertThat(problem(error).type()).isEqualTo(ProblemType.INTERNAL_ERROR);
    }

    @Test
    void valueThatResemblesARuleIsNotTranslated() {
        assertThat(problem(CmqError.WRONG_TYPE.because("queueName", "a, allowed: queueName"))
                        .detail())
                .endsWith("(queue=a, allowed: queueName)");
    }

    @ParameterizedTest
    @EnumSource(ProblemType.class)
    void manualListsEveryTypeWithItsStatus(ProblemType type) throws IOException {
        var name = "`" + type.uri().substring(type.uri().lastIndexOf(':') + 1) + "`";

        assertThat(Files.readAllLines(Path.of("..", "docs", "clients", "rest.md")))
                .anyMatch(line -> line.contains(name) && line.contains(" " + type.status()));
    }

    private static Problem problem(CmqException error) {
        return ActionErrors.toProblem(Reply.error(error), Map.of("queueName", "queue"));
    }
}
