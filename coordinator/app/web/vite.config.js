import { defineConfig } from "vite";

// Entries keep their names, since the templates name them; Spring puts a hash of the content into their addresses.
export default defineConfig({
  base: "./",
  publicDir: false,
  build: {
    outDir: "dist",
    emptyOutDir: true,
    target: "es2022",
    modulePreload: false,
    assetsInlineLimit: 0,
    rollupOptions: {
      input: {
        page: "src/page.ts",
        account: "src/account/main.ts",
        buy: "src/buy.ts",
        chat: "src/chat/main.ts",
        conversation: "src/chat/conversation.css",
        fund: "src/fund.ts",
        job: "src/job.ts",
        verify: "src/verify.ts",
        reclaim: "src/reclaim.ts",
        receipt: "src/protocol/receipt.ts", // exported for whoever checks receipts in a program, and for the tests
        chain: "src/chain.ts", // for the tests alone, as the next
        spec: "src/protocol/spec.ts",
        files: "src/protocol/files.ts",
        style: "src/style.css",
      },
      preserveEntrySignatures: "exports-only",
      output: { entryFileNames: "[name].js", chunkFileNames: "part-[hash].js", assetFileNames: "[name][extname]" },
    },
  },
});
