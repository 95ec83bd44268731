// On every page: htmx, which swaps in what the server renders, and the connected account.
import "htmx.org";
import { followConnection } from "./connection";
import { one } from "./dom";

followConnection((connection) => {
  const link = one("#connected");
  link.textContent = connection ? `${connection.account.slice(0, 6)}…${connection.account.slice(-4)}` : "Connect a wallet";
  link.title = connection?.account ?? "";
});
