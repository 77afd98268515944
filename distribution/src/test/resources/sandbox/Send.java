/* SPDX-License-Identifier: Apache-2.0 */
import io.quorummq.jms.QuorumMqConnectionFactory;

/** A JMS application: URL, user, password, queue, text. */
public class Send {
    public static void main(String[] arguments) {
        try (var context = new QuorumMqConnectionFactory(arguments[0], arguments[1], arguments[2]).createContext()) {
            context.createProducer().send(context.createQueue(arguments[3]), arguments[4]);
        }
    }
}
