//! The world's network: its private loopback, up, with one address for each machine.

use futures::{TryStreamExt, future::try_join_all};
use rtnetlink::{LinkUnspec, new_connection};

use super::{Result, While, machines};

/// Brings the loopback up and gives it the machines' addresses. Needs a tokio runtime and CAP_NET_ADMIN over the
/// network namespace.
pub async fn bring_up() -> Result<()> {
    let (connection, handle, _) = new_connection().when(|| "opening a netlink socket")?;
    let talking = tokio::spawn(connection);
    let lo = handle
        .link()
        .get()
        .match_name(String::from("lo"))
        .execute()
        .try_next()
        .await
        .when(|| "finding the loopback")?;
    let index = lo.map_or(1, |link| link.header.index);
    let up = LinkUnspec::new_with_index(index).up().build();
    handle.link().set(up).execute().await.when(|| "bringing the loopback up")?;
    let all = machines::all().map(|(_, address)| address).chain([machines::switch()]);
    let added =
        all.map(|address| handle.address().add(index, address.into(), 32).replace().execute());
    try_join_all(added).await.when(|| "adding the machines' addresses to the loopback")?;
    talking.abort();
    Ok(())
}
