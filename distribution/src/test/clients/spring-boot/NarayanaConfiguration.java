/* SPDX-License-Identifier: Apache-2.0 */
package ring;

import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.TransactionManager;
import com.arjuna.ats.jta.UserTransaction;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import javax.transaction.xa.XAResource;
import org.jboss.narayana.jta.jms.ConnectionFactoryProxy;
import org.jboss.narayana.jta.jms.ConnectionManager;
import org.jboss.narayana.jta.jms.JmsXAResourceRecoveryHelper;
import org.jboss.narayana.jta.jms.TransactionHelperImpl;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.jms.XAConnectionFactoryWrapper;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Runs the listeners of {@link SpringRing} in XA transactions of Narayana, which recovers them within seconds. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "name", havingValue = "xa")
public class NarayanaConfiguration {
    public NarayanaConfiguration() {
        // The broker is the only resource, so it would never be asked to prepare.
        arjPropertyManager.getCoordinatorEnvironmentBean().setCommitOnePhase(false);
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        recoveryPropertyManager.getRecoveryEnvironmentBean().setRecoveryListener(false);
        recoveryPropertyManager.getRecoveryEnvironmentBean().setPeriodicRecoveryPeriod(1);
        recoveryPropertyManager.getRecoveryEnvironmentBean().setRecoveryBackoffPeriod(1);
        jtaPropertyManager.getJTAEnvironmentBean().setOrphanSafetyInterval(1000);
    }

    @Bean
    JtaTransactionManager transactionManager() {
        return new JtaTransactionManager(UserTransaction.userTransaction(), TransactionManager.transactionManager());
    }

    @Bean
    XAConnectionFactoryWrapper xaConnectionFactoryWrapper() {
        return connections -> {
            RecoveryManager.manager();
            var recovery = new ConnectionManager(connections, null, null);
            XARecoveryModule.getRegisteredXARecoveryModule()
                    .addXAResourceRecoveryHelper(new JmsXAResourceRecoveryHelper(recovery) {
                        // Narayana disconnects only after a successful scan, and would keep a failed connection forever.
                        @Override
                        public XAResource[] getXAResources() {
                            recovery.disconnect();
                            return super.getXAResources();
                        }
                    });
            return new ConnectionFactoryProxy(
                    connections, new TransactionHelperImpl(TransactionManager.transactionManager()));
        };
    }
}
