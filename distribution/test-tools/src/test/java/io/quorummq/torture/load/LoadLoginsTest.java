/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import org.junit.jupiter.api.Test;

/** The load of a spread tenant crosses shards wherever it can. */
final class LoadLoginsTest {
    private static final Credential HOME = new Credential("home", "key");

    @Test
    void clientsLogInOnTheOtherShardExceptForTheConsumersOfOneQueue() throws Exception {
        var logins = LoadLogins.spread(HOME, name -> new Credential(name, "key"));

        assertThat(LoadLogins.JMS_NAMES).allSatisfy(name -> {
            assertThat(isAway(logins.consumerOf(name).secretId()) == isAway(name))
                    .isEqualTo(name.equals(LoadQueues.LATER));
            assertThat(isAway(logins.producerOf(name).secretId())).isNotEqualTo(isAway(name));
        });
    }

    @Test
    void topicIsSeparatedFromItsDeadLettersAndFromSomeSubscribedQueues() {
        assertThat(isAway(LoadTopic.NAME)).isTrue();
        assertThat(isAway(LoadSubscription.QUEUE_ALL.targetName())).isTrue();
        assertThat(isAway(LoadSubscription.QUEUE_RED.targetName())).isFalse();
        assertThat(isAway(LoadTopic.GIVEN_UP)).isFalse();
    }

    private static boolean isAway(String name) {
        return LoadLogins.AWAY.contains(name);
    }
}
