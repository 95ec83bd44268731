// The parts of the deep tier, which can run separately.

/**
 * @typedef {object} Shard
 * @property {string} about
 * @property {RegExp} [classes] Matches full class names. The first shard that matches gets the class.
 * @property {RegExp} [files] Matches the files that it tests, although no class refers to them.
 * @property {string} [solidity] The part of contracts/script/check.mjs to run.
 */

const CONTRACTS = /^contracts\/(src|test|script|vectors)\/|^contracts\/foundry\.toml$/;
const EXAMPLE_IMAGE = /^docs\/examples\/image\.sh$/;

/** @type {Record<string, Shard>} */
export const SHARDS = {
  "contracts-fuzz": {
    about: "forge's fuzz tests, proofs and Slither",
    solidity: "fuzz",
    classes: /DifferentialCases/,
    files: new RegExp(`${CONTRACTS.source}|^contracts/(smt/|proofs/|slither)`),
  },
  invariants: { about: "the contracts' invariants", solidity: "invariants", files: CONTRACTS },
  mutants: { about: "Solidity mutants", solidity: "mutants", files: CONTRACTS },
  parsers: { about: "fuzzed evidence, collateral and key files", classes: /\.attest\.|FuzzTest|KeyFiles/ },
  month: {
    about: "30 days of outages, and a hosted key's week, with the testnet's windows",
    classes: /\.(FirstMonth|KeyWeek)Test/,
    files: /^docs\/monitoring\/|^test-chain\/package\/commands\.sh$/,
  },
  year: {
    about: "a protocol team's first year, with the package and a Safe",
    classes: /\.FirstYearTest/,
    files: /\/month\/machine\.c$|^contracts\/cli\/src\/main\/.*\/network\/\w+\.java$/,
  },
  pay: { about: "an hour of simulated accidents to claims, audits and clearing", classes: /\.PaySimulationTest/ },
  simulations: {
    about: "consensus, matching, cheats, telemetry and precision bands",
    classes: /\.(oracle\.(report|replay)|coordinator\.match|testchain\.bench)\./,
  },
  kills: { about: "killed processes, hostile peers and payments", classes: /Kill|Hostile|Reorganised/ },
  soak: { about: "a network under continual faults", classes: /\.SoakTest/ },
  confidential: {
    about: "the confidential VM's image, built and started under Docker Engine",
    classes: /\.ConfidentialImageTest/,
    files: /^(node-agent|test-chain)\/confidential\//,
  },
  guides: {
    about: "the manual's commands",
    classes: /\.acceptance\.guides\.|\.AnswerKitTest/,
    files: /^README\.md$|^docs\/(?!design\/)|^assay$|^test-chain\/package\//,
  },
  indexer: {
    about: "the Ponder example against the explorer",
    classes: /\.acceptance\.indexer\./,
    files: /^docs\/examples\/indexer\//,
  },
  install: {
    about: "package, Kubernetes, backups and released programs",
    classes: /\.(install|operations)\./,
    files: /^assay$|^test-chain\/(package|kubernetes)\/|^docs\/helm\//,
  },
  renderer: {
    about: "a hostile consumer against vLLM's renderer, and the reference server",
    classes: /\.(RealRenderer|ReferenceServer|CachedTokens|Speculation)Test/,
  },
  vllm: {
    about: "a real vLLM server on the CPU",
    classes: /\.vllm\.|\.((Tuned|Sealed)?Checkpoints|SealedBoard)Test/,
    files: /^node-agent\/confidential\//,
  },
  clients: {
    about: "coding agents, frameworks and the x402 examples",
    classes: /\.(OtherClients|X402Examples)Test/,
    files: /^docs\/examples\/(?!indexer\/)/,
  },
  programs: {
    about: "fine-tuning with PyTorch, and rendering with Blender",
    classes: /ProgramsTest/,
    files: /^node-agent\/programs\//,
  },
  hosts: {
    about: "GPU containers and rentals, here, on Docker Engine and in a Debian 13 guest that reboots",
    classes: /\.(Debian13|GpuHost|RentalHost|ServicesHost|ProviderHost|DockerSandbox)Test/,
    files: /^test-chain\/(hosts|package\/systemd)\//,
  },
  rentals: {
    about: "a renter's mishaps, the testnet's windows, and a GPU that models share",
    classes: /\.(RentalCases|SharedCard|TestnetRentals|ComposeFiles)Test/,
    files: EXAMPLE_IMAGE,
  },
  serve: {
    about: "services at HTTPS addresses, which outlive their providers, and updates under load",
    classes: /\.(Serve|UpdateUnderLoad)Test/,
  },
  clusters: {
    about: "Ray, torchrun and Flower on rented nodes behind NAT",
    classes: /\.rentals\.ClusterTest/,
    files: /^docs\/examples\/clusters\//,
  },
  services: { about: "long tests of one service", classes: /^network\.assay\.(contracts|oracle|coordinator|agent)\./ },
  stories: { about: "long tests of a whole network", classes: /\.acceptance\./, files: EXAMPLE_IMAGE },
};

/** @param {string} className */
export function shardOf(className) {
  return Object.keys(SHARDS).find((name) => SHARDS[name].classes?.test(className));
}
