version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
  # After an update of solc, forge or OpenZeppelin, run `npm run lock` and `npm run artifacts` in contracts/.
  - package-ecosystem: npm
    directories:
      - /contracts
      - /contracts/script/vectors
      - /coordinator/app/web
      - /docs/examples/indexer
      - /test-chain/acceptance/clients
      - /test-chain/devnet/hardhat
      - /test-chain/runner
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
  - package-ecosystem: pip
    directories:
      - /test-chain/acceptance/clients
      - /test-chain/runner
    schedule:
      interval: monthly
