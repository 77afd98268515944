/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import java.util.function.Consumer;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.paging.cursor.ConsumedPage;
import org.apache.activemq.artemis.core.paging.cursor.PageIterator;
import org.apache.activemq.artemis.core.paging.cursor.PagePosition;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscriptionCounter;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;

/**
 * A base class for wrappers of an Artemis page subscription, through which a queue reads its paged messages. It
 * forwards every call except the one that creates the queue's iterator.
 */
public abstract class ForwardingPageSubscription implements PageSubscription {
    private final PageSubscription pages;

    protected ForwardingPageSubscription(PageSubscription pages) {
        this.pages = pages;
    }

    @Override
    public PagingStore getPagingStore() {
        return pages.getPagingStore();
    }

    @Override
    public void stop() {
        pages.stop();
    }

    @Override
    public void counterSnapshot() {
        pages.counterSnapshot();
    }

    @Override
    public void deleteCursorInfo() {
        pages.deleteCursorInfo();
    }

    @Override
    public void notEmpty() {
        pages.notEmpty();
    }

    @Override
    public void bookmark(PagePosition position) throws Exception {
        pages.bookmark(position);
    }

    @Override
    public PageSubscriptionCounter getCounter() {
        return pages.getCounter();
    }

    @Override
    public long getMessageCount() {
        return pages.getMessageCount();
    }

    @Override
    public boolean isCounterPending() {
        return pages.isCounterPending();
    }

    @Override
    public long getPersistentSize() {
        return pages.getPersistentSize();
    }

    @Override
    public long getId() {
        return pages.getId();
    }

    @Override
    public boolean isPersistent() {
        return pages.isPersistent();
    }

    @Override
    public boolean isPaging() {
        return pages.isPaging();
    }

    @Override
    public boolean isStorePaging() {
        return pages.isStorePaging();
    }

    @Override
    public PageIterator iterator(boolean browsing) {
        return pages.iterator(browsing);
    }

    @Override
    public void destroy() throws Exception {
        pages.destroy();
    }

    @Override
    public void scheduleCleanupCheck() {
        pages.scheduleCleanupCheck();
    }

    @Override
    public void cleanupEntries(boolean completeDelete) throws Exception {
        pages.cleanupEntries(completeDelete);
    }

    @Override
    public void onPageModeCleared(Transaction tx) throws Exception {
        pages.onPageModeCleared(tx);
    }

    @Override
    public void disableAutoCleanup() {
        pages.disableAutoCleanup();
    }

    @Override
    public void enableAutoCleanup() {
        pages.enableAutoCleanup();
    }

    @Override
    public void ack(PagedReference ref) throws Exception {
        pages.ack(ref);
    }

    @Override
    public boolean contains(PagedReference ref) throws Exception {
        return pages.contains(ref);
    }

    @Override
    public boolean isAcked(PagedMessage pagedMessage) {
        return pages.isAcked(pagedMessage);
    }

    @Override
    public void confirmPosition(PagePosition ref) throws Exception {
        pages.confirmPosition(ref);
    }

    @Override
    public void ackTx(Transaction tx, PagedReference position, boolean fromDelivery) throws Exception {
        pages.ackTx(tx, position, fromDelivery);
    }

    @Override
    public void confirmPosition(Transaction tx, PagePosition position, boolean fromDelivery) throws Exception {
        pages.confirmPosition(tx, position, fromDelivery);
    }

    @Override
    public long getFirstPage() {
        return pages.getFirstPage();
    }

    @Override
    public void reloadACK(PagePosition position) {
        pages.reloadACK(position);
    }

    @Override
    public boolean reloadPageCompletion(PagePosition position) throws Exception {
        return pages.reloadPageCompletion(position);
    }

    @Override
    public void reloadPageInfo(long pageNr) {
        pages.reloadPageInfo(pageNr);
    }

    @Override
    public void positionIgnored(PagePosition position) {
        pages.positionIgnored(position);
    }

    @Override
    public void lateDeliveryRollback(PagePosition position) {
        pages.lateDeliveryRollback(position);
    }

    @Override
    public void reloadPreparedACK(Transaction tx, PagePosition position) {
        pages.reloadPreparedACK(tx, position);
    }

    @Override
    public void processReload() throws Exception {
        pages.processReload();
    }

    @Override
    public void addPendingDelivery(PagedMessage pagedMessage) {
        pages.addPendingDelivery(pagedMessage);
    }

    @Override
    public void redeliver(PageIterator iterator, PagedReference reference) {
        pages.redeliver(iterator, reference);
    }

    @Override
    public void printDebug() {
        pages.printDebug();
    }

    @Override
    public boolean isComplete(long page) {
        return pages.isComplete(page);
    }

    @Override
    public void forEachConsumedPage(Consumer<ConsumedPage> pageCleaner) {
        pages.forEachConsumedPage(pageCleaner);
    }

    @Override
    public PagedMessage queryMessage(PagePosition pos) {
        return pages.queryMessage(pos);
    }

    @Override
    public void setQueue(Queue queue) {
        pages.setQueue(queue);
    }

    @Override
    public Queue getQueue() {
        return pages.getQueue();
    }

    @Override
    public void onDeletePage(Page deletedPage) throws Exception {
        pages.onDeletePage(deletedPage);
    }

    @Override
    public void removePendingDelivery(PagedMessage pagedMessage) {
        pages.removePendingDelivery(pagedMessage);
    }

    @Override
    public ConsumedPage locatePageInfo(long pageNr) {
        return pages.locatePageInfo(pageNr);
    }
}
