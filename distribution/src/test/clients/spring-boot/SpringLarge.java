/* SPDX-License-Identifier: Apache-2.0 */
package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.jms.core.JmsTemplate;

/** A Spring Boot application that sends large messages and receives them again with a JMS template. */
@EnableAutoConfiguration
public class SpringLarge {
    private static final int[] LENGTHS = {200_000, 2_000_000, 7_900_000};

    public static void main(String[] arguments) throws Exception {
        try (var application = SpringApplication.run(SpringLarge.class, arguments)) {
            var jms = application.getBean(JmsTemplate.class);
            jms.setReceiveTimeout(20_000);
            for (var length : LENGTHS) {
                jms.convertAndSend("large", new byte[length]);
            }
            for (int i = 0; i < LENGTHS.length; i++) {
                System.out.println("read " + ((byte[]) jms.receiveAndConvert("large")).length);
            }
        }
    }
}
