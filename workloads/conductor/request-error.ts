/** A request that is not possible, or not now; its HTTP status says which. */
export class Refused extends Error {
  readonly status: 400 | 404 | 409 | 410 | 503;
  constructor(status: Refused["status"], message: string) {
    super(message);
    this.name = "Refused";
    this.status = status;
  }
}
