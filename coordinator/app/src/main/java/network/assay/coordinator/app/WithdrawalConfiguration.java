package network.assay.coordinator.app;

import java.time.Duration;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.coordinator.app.account.AccountController;
import network.assay.coordinator.app.account.LogQuotaFilter;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.JournalledSender;
import network.assay.coordinator.app.gas.Allowances;
import network.assay.coordinator.app.gas.GasController;
import network.assay.coordinator.app.gas.Prepayments;
import network.assay.coordinator.app.gas.TokenRelay;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.withdrawals.WithdrawalController;
import network.assay.coordinator.app.withdrawals.WithdrawalIntake;
import network.assay.coordinator.app.withdrawals.WithdrawalModule;
import network.assay.coordinator.app.withdrawals.WithdrawalSender;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Accounts' balances, and withdrawals and transfers without ETH. */
@Configuration(proxyBeanMethods = false)
@Import({AccountController.class, LogQuotaFilter.class, GasController.class})
class WithdrawalConfiguration {
  private final Database database;
  private final Chain chain;
  private final WithdrawalModule module;

  WithdrawalConfiguration(Database database, Chain chain, RpcEndpoints rpc) {
    this.database = database;
    this.chain = chain;
    this.module = new WithdrawalModule(new ContractReader(rpc), chain.deployment());
  }

  @Bean
  WithdrawalController withdrawalController() {
    return new WithdrawalController(new WithdrawalIntake(database, chain, module));
  }

  @Bean
  Prepayments prepayments(Allowances allowances, RpcEndpoints rpc, TransactionSender sender) {
    return new Prepayments(allowances, new TokenRelay(chain, rpc, sender));
  }

  @Bean
  PeriodicTask gasTask(PeriodicTasks tasks, Prepayments prepayments) {
    return tasks.background("gas allowances", Duration.ofSeconds(1), prepayments::settle);
  }

  @Bean
  PeriodicTask withdrawalTask(PeriodicTasks tasks, TransactionSender sender) {
    var withdrawals = new WithdrawalSender(database, chain, module, new JournalledSender(sender));
    return tasks.background("withdrawals", Duration.ofSeconds(1), withdrawals::step);
  }
}
