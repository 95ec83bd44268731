// Brings the ABI and bytecode in out/ up to date: `node script/build.mjs`. Called by Maven (contracts/bindings) and by
// hand. With --update it first regenerates the copy that the repository keeps.
//
// Does nothing, in some 50 ms, when neither the packages nor the Solidity changed. Tests are not compiled here.
import { provideArtifacts, updateKeptArtifacts } from "./artifacts.mjs";
import { installPackages } from "./steps.mjs";

installPackages();
if (process.argv.includes("--update")) updateKeptArtifacts();
provideArtifacts();
