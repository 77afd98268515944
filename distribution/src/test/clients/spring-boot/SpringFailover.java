/* SPDX-License-Identifier: Apache-2.0 */
package failover;

import jakarta.jms.ExceptionListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;

/** A Spring Boot application with the default connection factory that sends and receives as FailoverClients describes. */
@EnableAutoConfiguration
public class SpringFailover {
    public static void main(String[] arguments) throws Exception {
        var jms = SpringApplication.run(SpringFailover.class, arguments).getBean(JmsTemplate.class);
        new Thread(() -> send(jms)).start();
        System.in.read();
        Runtime.getRuntime().halt(0);
    }

    private static void send(JmsTemplate jms) {
        try {
            for (var number = 0; ; number++) {
                var body = "spring " + number;
                try {
                    jms.convertAndSend(number % 2 == 0 ? "spring" : "backlog", body);
                    System.out.println("confirmed " + body);
                } catch (RuntimeException e) {
                    System.out.println("error spring " + e + ": " + rootCause(e));
                }
                Thread.sleep(100);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Throwable rootCause(Throwable error) {
        return error.getCause() == null ? error : rootCause(error.getCause());
    }

    /** Keeps a failed listener from closing the senders' connection, as docs/clients/spring-boot.md recommends. */
    @Bean
    @Primary
    ExceptionListener jmsExceptionListener() {
        return error -> System.out.println("JMS connection failed: " + error);
    }

    @JmsListener(destination = "spring")
    public void receive(String body) {
        System.out.println("received " + body);
    }
}
