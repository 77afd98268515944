/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which filters count as one selector, in the forms in which each protocol stores them. */
final class SelectorEquivalenceTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | a=1 and b is not null              | (a = 1) AND /* it's set */ (b IS NOT NULL)
            true  | a = 1 AND (b = 2 AND c)            | (a = 1 AND b = 2) AND (c)
            true  | a like 'x!%' escape '!'            | "a" LIKE 'x!%' ESCAPE '!'
            true  | JMSType IN ('a','b')               | (JMSType in ( 'a', 'b' ))
            true  | JMSDeliveryMode = 'NON_PERSISTENT' | AMQDurable = 'NON_DURABLE'
            true  | JMSMessageID = 'ID:1'              | __HDR_MESSAGE_ID = 'ID:1'
            true  | größe > 1.5e3                      | no_hyphenated_props:"größe" > 1500.0
            true  | a OR b AND __AMQ_CID<>'app'        | (a or b) AND __AMQ_CID<>'app'
            true  | a OR b AND __AMQ_CID<>'app'        | (a OR b) AND (__AMQ_CID IS NULL OR __AMQ_CID <> '17')
            true  | JMSDeliveryMode IN ('PERSISTENT')  | AMQDurable in ('DURABLE')
            true  | 'PERSISTENT' = JMSDeliveryMode     | 'DURABLE'=AMQDurable
            true  | a = 'PERSISTENT'                   | (a='PERSISTENT')
            false | a = 'PERSISTENT'                   | a = 'DURABLE'
            false | a IN ('x', 'NON_PERSISTENT')       | a IN ('x', 'NON_DURABLE')
            false | a = 1                              | A = 1
            false | a = 1                              | a = '1'
            false | a = 'x y'                          | a = 'x  y'
            false | a = 'JMSPriority'                  | a = 'AMQPriority'
            false | a = "TRUE"                         | a = TRUE
            false | a LIKE 'x%'                        | a LIKE 'y%'
            false | a LIKE 'x%'                        | a NOT LIKE 'x%'
            false | a IN ('x, y')                      | a IN ('x', 'y')
            false | a IN ('x')                         | a NOT IN ('x')
            false | a AND b OR c                       | a AND (b OR c)
            false | a - (b - c) = 1                    | a - b - c = 1
            false | a = 1                              | convert_string_expressions:a = 1
            false | a = 1                              | a = 1 AND __AMQ_CID<>'app'
            false | __AMQ_CID<>'app'                   | __AMQ_CID<>'other'
            false | a = 1                              |
            false | a =                                | a  =
            """)
    void onlyTheSpellingMayDiffer(boolean areSame, String one, String other) {
        assertThat(SelectorEquivalence.areSame(SimpleString.of(one), SimpleString.of(other)))
                .isEqualTo(areSame);
        assertThat(SelectorEquivalence.areSame(SimpleString.of(other), SimpleString.of(one)))
                .isEqualTo(areSame);
    }
}
