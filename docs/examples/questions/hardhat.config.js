import hardhatEthers from "@nomicfoundation/hardhat-ethers";
import nodeTestRunner from "@nomicfoundation/hardhat-node-test-runner";

export default {
  plugins: [hardhatEthers, nodeTestRunner],
  solidity: {
    version: "0.8.28",
    npmFilesToBuild: ["assay-answers/MockAnswerRouterV2.sol"],
  },
};
